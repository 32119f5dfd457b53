/** Each validator's chain twice: by a weaker rule, and by ours. */
import { cn } from "@/components/ui/cn";
import { versionsIn } from "@/lib/scenarios/comparison";
import type { Comparison } from "@/lib/scenarios/scenario";
import { BLOCK, Block } from "./chainsView";

interface ComparisonProps {
  readonly comparison: Comparison;
  readonly className?: string;
}

export const ComparisonView = ({ comparison, className }: ComparisonProps) => (
  <div className={cn("@container", className)}>
    <div className="grid gap-3 @xl:grid-cols-2">
      <Chains comparison={comparison} by="weak" />
      <Chains comparison={comparison} by="ours" />
    </div>
  </div>
);

function Chains({ comparison, by }: { readonly comparison: Comparison; readonly by: "weak" | "ours" }) {
  const { rule, needs, ours, shared, rows, loss } = comparison;
  const title = by === "weak" ? rule : "By our rule";
  const versions = versionsIn(comparison, by);
  const block = `#${shared.height + 1}`;
  return (
    <section
      aria-label={title}
      className={cn(
        "flex min-w-0 flex-col gap-2 rounded-lg border bg-panel p-3 text-sm",
        versions > 1 ? "border-fail/60" : "border-line",
      )}
    >
      <header>
        <h3 className="font-semibold">{title}</h3>
        <p className="text-muted text-xs">{by === "weak" ? needs : ours}</p>
      </header>
      <ul className="grid grid-cols-[minmax(0,auto)_auto_minmax(10rem,1fr)] gap-x-1.5 gap-y-1">
        {rows.map(({ name, [by]: stored }) => (
          <li key={name} className="col-span-full grid grid-cols-subgrid items-center">
            <bdi className="truncate font-medium">{name}</bdi>
            <span className={cn(BLOCK, "border-line font-mono text-muted text-xs")}>{`#${shared.height}`}</span>
            <span
              className={cn(
                BLOCK,
                stored ? "bg-raised" : "border-line border-dashed text-muted",
                stored && (versions > 1 ? "border-fail" : "border-edge"),
              )}
            >
              {stored ? <Block block={stored} /> : "waits"}
            </span>
          </li>
        ))}
      </ul>
      <p className={cn("font-medium", versions > 1 ? "text-fail" : versions === 1 ? "text-final" : "text-muted")}>
        {[`No block ${block} is final yet.`, `One block ${block}.`][versions] ?? `Two blocks ${block}: a fork. ${loss}`}
      </p>
    </section>
  );
}
