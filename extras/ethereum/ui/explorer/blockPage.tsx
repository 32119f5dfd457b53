"use client";
/** The page of one Ethereum block: the table's block behind it, its content, and its header. */
import { ChevronLeft, ChevronRight } from "lucide-react";
import { useCallback } from "react";
import { Hash } from "@/components/glyphs/hash";
import { Missing } from "@/components/inspect/missing";
import { Row, Rows, Section } from "@/components/inspect/rows";
import { grantsIn } from "@/extras/ethereum/page/explorer/accounts";
import { readBlock } from "@/extras/ethereum/page/explorer/blocks";
import { type Block, headOf, type Provider } from "@/extras/ethereum/page/explorer/rpc";
import { formatCount, formatGas, formatGwei } from "@/extras/ethereum/page/selectors/etherText";
import { useFirstBlock } from "@/extras/ethereum/page/useEthereum";
import { LINK, PageLink, TableLink } from "./links";
import { GrantList, TransactionList } from "./lists";
import { BlockTime, Copyable, StepLink, Title, Unread } from "./parts";
import { useRead } from "./useRead";

const exists = (block: Block | null) => block !== null;

export function BlockPage({ id }: { readonly id: number | `0x${string}` }) {
  const reading = useRead(
    useCallback((provider: Provider) => readBlock(provider, id), [id]),
    exists,
  );
  const first = useFirstBlock();
  if (reading.type !== "read") return <Unread reading={reading} />;
  const block = reading.value;
  if (block === null && typeof id === "number" && id < first)
    return <Title text={`Ethereum block #${id} is not in this tab`} />;
  if (block === null)
    return (
      <>
        <Title text="Unknown block" />
        <Missing>
          {`This tab has no Ethereum block ${typeof id === "number" ? `#${id}` : "with this hash"}. The block will appear here if the tab executes it.`}
        </Missing>
      </>
    );
  const number = Number(block.number);
  return (
    <>
      <Title text={`Ethereum block #${number}`}>
        <Hash hash={block.hash.slice(2)} />
      </Title>
      <Neighbours number={number} />
      <Rows>
        <Row name="Ordered by">
          {Number(block.tableHeight) > 0 ? (
            <Ordering height={Number(block.tableHeight)} />
          ) : number === 0 ? (
            "the genesis"
          ) : (
            "an earlier table"
          )}
        </Row>
        <Row name="Time">
          <BlockTime atMs={1000 * Number(block.timestamp)} />
        </Row>
        <Row name="Gas used">{formatGas(Number(block.gasUsed), Number(block.gasLimit))}</Row>
        <Row name="Base fee">{formatGwei(BigInt(block.baseFeePerGas))}</Row>
      </Rows>
      <TransactionList hashes={block.transactions} />
      <GrantList grants={grantsIn(block)} />
      <Header block={block} />
    </>
  );
}

const Ordering = ({ height }: { readonly height: number }) => (
  <>
    <TableLink place={{ type: "block", height }}>{`Table block #${height}`}</TableLink>
    <span className="text-muted">, with its round and certificate</span>
  </>
);

function Neighbours({ number }: { readonly number: number }) {
  const isBelow = useCallback((head: number) => number < head, [number]);
  const head = useRead(headOf, isBelow);
  const hasNext = head.type === "read" && isBelow(head.value);
  return (
    <nav aria-label="Neighbouring blocks" className="flex gap-1.5">
      <StepLink page={number > 0 ? { type: "block", id: number - 1 } : null}>
        <ChevronLeft /> Previous
      </StepLink>
      <StepLink page={hasNext ? { type: "block", id: number + 1 } : null}>
        Next <ChevronRight />
      </StepLink>
    </nav>
  );
}

const HASHES = [
  ["State root", "stateRoot"],
  ["Transactions root", "transactionsRoot"],
  ["Receipts root", "receiptsRoot"],
  ["prevRandao", "mixHash"],
  ["Table block ID", "parentBeaconBlockRoot"],
] as const;

const Header = ({ block }: { readonly block: Block }) => (
  <Section title="Header">
    <Rows>
      <Row name="Hash">
        <Copyable text={block.hash} label="Copy the block hash" />
      </Row>
      {Number(block.number) > 0 && (
        <Row name="Parent">
          <PageLink
            page={{ type: "block", id: Number(block.number) - 1 }}
            className={`${LINK} break-all font-mono text-xs`}
          >
            {block.parentHash}
          </PageLink>
        </Row>
      )}
      {HASHES.map(([name, field]) => (
        <Row key={field} name={name}>
          <span className="break-all font-mono text-xs">{block[field]}</span>
        </Row>
      ))}
      <Row name="Size">{formatCount(Number(block.size), "byte")}</Row>
    </Rows>
  </Section>
);
