/** The chains of a split table side by side, below the last block that both halves have. */
import { Hash } from "@/components/glyphs/hash";
import { cn } from "@/components/ui/cn";
import { countOf } from "@/lib/base/format";
import { BLOCKS_SHOWN } from "@/lib/scenarios/chains";
import type { ChainBlock, Chains, Half } from "@/lib/scenarios/scenario";

export function ChainsView({ chains, className }: { readonly chains: Chains; readonly className?: string }) {
  const { shared, quorum, halves } = chains;
  return (
    <section
      aria-label="The chain of each half"
      className={cn("flex flex-col items-center rounded-lg border border-line bg-panel p-3 text-sm", className)}
    >
      <p className={cn(BLOCK, "border-line")}>
        <Block block={shared} />
        <span className="text-muted text-xs">in both halves</span>
      </p>
      <span aria-hidden className="h-2 border-edge border-l" />
      <span aria-hidden className="h-2 w-[calc(50%+0.25rem)] rounded-t-md border-edge border-x border-t" />
      <div className="grid w-full grid-cols-2 gap-x-2">
        <HalfChain half={halves[0]} quorum={quorum} />
        <HalfChain half={halves[1]} quorum={quorum} />
      </div>
    </section>
  );
}

export const BLOCK = "flex h-8 max-w-full items-center gap-1.5 whitespace-nowrap rounded-md border px-2";
const SLOTS = Array.from({ length: BLOCKS_SHOWN }, (_, at) => at);

function HalfChain({ half, quorum }: { readonly half: Half; readonly quorum: number }) {
  const { signers, blocks, count, isHalted } = half;
  const hasQuorum = signers.length >= quorum;
  return (
    <section
      aria-label={`The half of ${signers[0]?.name}`}
      className="row-span-4 grid min-w-0 grid-rows-subgrid text-center"
    >
      <ul
        aria-label="Signers"
        className="flex flex-wrap justify-center gap-x-1.5 pt-1 font-medium max-md:text-xs md:gap-x-2"
      >
        {signers.map(({ name, isLiar }) => (
          <li key={name} className={cn(isLiar && "text-fault")}>
            {name}
            {isLiar && <span className="font-normal text-xs"> (liar)</span>}
          </li>
        ))}
      </ul>
      <p className={cn("text-xs", hasQuorum ? "text-muted" : "text-warn")}>
        {`${signers.length} signers, ${quorum} needed`}
      </p>
      <ol aria-label="Final blocks" className="mx-auto flex w-full max-w-56 flex-col">
        {SLOTS.map((at) => {
          const block = blocks[at];
          return (
            <li key={at} aria-hidden={block === undefined} className="flex flex-col">
              <span
                aria-hidden
                className={cn("h-2 self-center border-l", block ? "border-edge" : "border-transparent")}
              />
              <span className={cn(BLOCK, block ? "border-final/40 bg-raised" : "border-line border-dashed")}>
                {block && <Block block={block} />}
              </span>
            </li>
          );
        })}
      </ol>
      <p className={cn("mt-1.5 text-xs", isHalted ? "font-medium text-fail" : "text-muted")}>
        {isHalted
          ? `Halted after ${countOf(count, "block")}`
          : hasQuorum
            ? countOf(count, "final block")
            : "No block can be final"}
      </p>
    </section>
  );
}

/** On a phone, a block has room for its transaction or its hash. */
export const Block = ({ block: { height, id, text } }: { readonly block: ChainBlock }) => (
  <>
    <span className="font-mono font-semibold text-xs">{`#${height}`}</span>
    <Hash hash={id} className={cn("shrink-0 text-xs", text !== null && "max-md:[&>:last-child]:sr-only")} />
    {text !== null && <span className="ml-auto truncate font-medium text-xs">{text}</span>}
  </>
);
