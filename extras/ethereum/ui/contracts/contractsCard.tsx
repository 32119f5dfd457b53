"use client";
/** The visitor's own contracts: the place for an artifact, the list of contracts, and the chosen contract. */
import { FileJson, Trash2 } from "lucide-react";
import { type DragEvent, memo, useEffect, useMemo, useRef, useState } from "react";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { CopyButton } from "@/components/ui/copyButton";
import { Scroller } from "@/components/ui/scroller";
import { offerArtifact } from "@/extras/ethereum/page/artifactFile";
import type { Abi } from "@/extras/ethereum/page/contracts/abi";
import { FILE_MIB_MAX } from "@/extras/ethereum/page/contracts/artifact";
import { CONTRACTS_MAX, type Contract, isDeployed } from "@/extras/ethereum/page/contracts/book";
import { decodeEvent } from "@/extras/ethereum/page/contracts/codec";
import { createLogSearch } from "@/extras/ethereum/page/contracts/events";
import { formatAddress } from "@/extras/ethereum/page/explorer/address";
import type { Log, Provider } from "@/extras/ethereum/page/explorer/rpc";
import { shortHex } from "@/extras/ethereum/page/selectors/etherText";
import type { WalletProps } from "@/extras/ethereum/ui/accountCard";
import { Card, Refusal } from "@/extras/ethereum/ui/card";
import { AddressLink, BlockLink, TransactionLink } from "@/extras/ethereum/ui/explorer/links";
import { Unread } from "@/extras/ethereum/ui/explorer/parts";
import { LIVE, useRead } from "@/extras/ethereum/ui/explorer/useRead";
import { ArtifactPanel } from "./artifactPanel";
import { type ContractProps, FunctionList } from "./functionList";
import { AddressWatch, Outcome } from "./outcome";
import { useArtifact, useBook, useContracts } from "./useContracts";
import { ValueList } from "./valueList";

export function ContractsCard({ provider, ...account }: WalletProps & { readonly provider: Provider }) {
  const [book, contracts, artifact] = [useBook(), useContracts(), useArtifact()];
  // The time of addition identifies a contract also when it gets its address. Another tab's addition changes nothing here.
  const [chosenAtMs, choose] = useState(contracts[0]?.addedAtMs);
  const chosen = contracts.find(({ addedAtMs }) => addedAtMs === chosenAtMs) ?? contracts[0];
  const [isOver, setOver] = useState(false);
  const area = useRef<HTMLDivElement>(null);
  // The file may have been dropped in another view, or far from this card.
  useEffect(() => {
    if (artifact === null) return;
    area.current?.focus({ preventScroll: true });
    area.current?.scrollIntoView({ block: "start" });
  }, [artifact]);
  /** For a button that disappears with its panel. */
  const keepFocus = () => area.current?.focus({ preventScroll: true });
  function close(): void {
    keepFocus();
    offerArtifact(null);
  }
  function drop(event: DragEvent): void {
    setOver(false);
    const [file] = event.dataTransfer.files;
    if (file === undefined) return;
    // Elsewhere on the page, a file that is no artifact is checked as a proof.
    event.preventDefault();
    offerArtifact(file);
  }
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: Dropping is the shortcut; the button inside does the same.
    <div
      ref={area}
      tabIndex={-1}
      className="scroll-mt-16 outline-none"
      onDragOver={({ dataTransfer }) => setOver(dataTransfer.types.includes("Files"))}
      onDragLeave={() => setOver(false)}
      onDrop={drop}
    >
      <Card title="Your contracts">
        {artifact?.ok ? (
          <ArtifactPanel
            {...account}
            provider={provider}
            artifact={artifact.value}
            onClose={close}
            onAdd={(id) => {
              book.add(id, artifact.value);
              choose(book.contracts()[0]?.addedAtMs);
              close();
            }}
          />
        ) : (
          <DropArea isOver={isOver} />
        )}
        <Refusal text={artifact?.ok === false ? artifact.error : null} />
        {contracts.map((it) => !isDeployed(it) && <AddressWatch key={it.id} hash={it.id} />)}
        {contracts.length > 1 && <Choice contracts={contracts} chosen={chosen} onChoose={choose} />}
        {chosen !== undefined && (
          <ContractPanel
            key={chosen.addedAtMs}
            {...account}
            contract={chosen}
            onRemove={() => {
              keepFocus();
              book.remove(chosen.id);
            }}
          />
        )}
      </Card>
    </div>
  );
}

function DropArea({ isOver }: { readonly isOver: boolean }) {
  const input = useRef<HTMLInputElement>(null);
  return (
    <div
      className={cn(
        "flex flex-wrap items-center gap-x-4 gap-y-3 rounded-md border border-dashed p-3 transition-colors",
        isOver ? "border-frozen bg-frozen/10" : "border-edge/70",
      )}
    >
      <div className="min-w-0 flex-1 basis-64">
        <p className="text-sm">Drop a Foundry or Hardhat artifact, or an ABI, to deploy or use a contract.</p>
        <p className="mt-0.5 text-faint text-xs">
          {`Such as out/X.sol/X.json, up to ${FILE_MIB_MAX} MiB. The browser keeps ${CONTRACTS_MAX} contracts per table.`}
        </p>
      </div>
      <Button className="@max-md:grow" onClick={() => input.current?.click()}>
        <FileJson /> Choose a file
      </Button>
      <input
        ref={input}
        type="file"
        // No `accept`: iOS disables files with an extension that it does not know, such as .abi.
        aria-label="Artifact file"
        hidden
        onChange={({ target }) => {
          offerArtifact(target.files?.[0] ?? null);
          // Allows choosing the same file again.
          target.value = "";
        }}
      />
    </div>
  );
}

interface ChoiceProps {
  readonly contracts: readonly Contract[];
  readonly chosen: Contract | undefined;
  readonly onChoose: (addedAtMs: number) => void;
}

const Choice = ({ contracts, chosen, onChoose }: ChoiceProps) => (
  <ul aria-label="Contracts" className="flex flex-wrap gap-1.5">
    {contracts.map((contract) => (
      <li key={contract.id} className="max-w-full">
        <Button
          size="sm"
          aria-pressed={contract === chosen}
          className="max-w-full aria-pressed:border-ink"
          onClick={() => onChoose(contract.addedAtMs)}
        >
          <bdi className="truncate">{contract.name}</bdi>
          <span className="font-mono font-normal text-muted text-xs">
            {isDeployed(contract) ? shortHex(formatAddress(contract.id)) : "not deployed"}
          </span>
        </Button>
      </li>
    ))}
  </ul>
);

/** One of the visitor's contracts: its deployment while that is under way, and then its functions and events. */
function ContractPanel({ onRemove, ...props }: ContractProps & { readonly onRemove: () => void }) {
  const { contract, state } = props;
  const { id, name, abi, isKept } = contract;
  return (
    <>
      <div className="flex flex-wrap items-center gap-x-3">
        <h4 className="wrap-anywhere min-w-0 font-semibold text-lg @max-2xl:flex-1">
          <bdi>{name}</bdi>
        </h4>
        {isDeployed(contract) && (
          <span className="flex min-w-0 items-center gap-1 @max-2xl:order-last @max-2xl:basis-full">
            <AddressLink address={id} whole />
            <CopyButton variant="ghost" size="icon" text={formatAddress(id)} label="Copy the contract's address" />
          </span>
        )}
        <Button
          variant="ghost"
          size="sm"
          className="-mr-2.5 ml-auto"
          title="The contract stays on the chain."
          onClick={onRemove}
        >
          <Trash2 /> Remove
        </Button>
      </div>
      {!isKept && (
        <p className="text-sm text-warn">The browser refuses to store this contract, so a reload removes it.</p>
      )}
      {isDeployed(contract) ? (
        <div className="grid @2xl:grid-cols-2 grid-cols-1 items-start gap-x-8 gap-y-5">
          <div className="flex min-w-0 flex-col gap-5 empty:hidden">
            <FunctionList {...props} title="Read" functions={abi.functions.filter(({ isRead }) => isRead)} />
            <FunctionList {...props} title="Write" functions={abi.functions.filter(({ isRead }) => !isRead)} />
          </div>
          <EventList address={id} abi={abi} />
        </div>
      ) : (
        <div>
          <h5 className="mb-1.5 font-medium text-muted text-xs">Deployment</h5>
          <Outcome hash={id} sent={state.sent} />
        </div>
      )}
    </>
  );
}

/** A contract's newest events, whichever account has caused them. */
function EventList({ address, abi }: { readonly address: `0x${string}`; readonly abi: Abi }) {
  const reading = useRead(
    useMemo(() => createLogSearch(address), [address]),
    LIVE,
  );
  const recent = reading.type === "read" ? reading.value : null;
  return (
    <div className="top-0 min-w-0 text-sm @2xl:sticky">
      <h5 className="mb-1.5 font-medium text-muted text-xs">Events, newest first</h5>
      {reading.type !== "read" && <Unread reading={reading} />}
      {recent?.logs.length === 0 && (
        <p className="border-line border-t py-2 text-muted">
          {recent.isAll ? "No events yet." : "No events in recent blocks."} New ones appear here.
        </p>
      )}
      {recent !== null && recent.logs.length > 0 && (
        <Scroller
          label="Events of the contract"
          className="relative max-h-[32rem] overflow-y-auto border-line border-y"
        >
          <ol className="divide-y divide-line">
            {recent.logs.map((log) => (
              <EventItem key={`${log.blockNumber} ${log.logIndex}`} log={log} abi={abi} />
            ))}
          </ol>
          {!recent.isAll && <p className="border-line border-t py-2 text-muted">Older events are not listed.</p>}
        </Scroller>
      )}
    </div>
  );
}

const EventItem = memo(function EventItem({ log, abi }: { readonly log: Log; readonly abi: Abi }) {
  const event = decodeEvent(abi, log);
  return (
    <li className="flex flex-col gap-1 py-2">
      <p className="flex flex-wrap items-baseline gap-x-3">
        <span className="wrap-anywhere mr-auto font-medium">{event?.name ?? "Event that does not fit the ABI"}</span>
        <span className="text-muted">
          block <BlockLink number={Number(log.blockNumber)} />
        </span>
        <TransactionLink hash={log.transactionHash} />
      </p>
      {event !== null && <ValueList values={event.args} />}
    </li>
  );
});
