"use client";
/** The visitor's own contracts: the place for an artifact, the list of contracts, and the chosen contract. */
import { FileJson } from "lucide-react";
import { type DragEvent, useEffect, useRef, useState } from "react";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { offerArtifact } from "@/extras/ethereum/page/artifactFile";
import { FILE_MIB_MAX } from "@/extras/ethereum/page/contracts/artifact";
import { CONTRACTS_MAX, type Contract, isDeployed } from "@/extras/ethereum/page/contracts/book";
import { formatAddress } from "@/extras/ethereum/page/explorer/address";
import type { Provider } from "@/extras/ethereum/page/explorer/rpc";
import { shortHex } from "@/extras/ethereum/page/selectors/etherText";
import type { WalletProps } from "@/extras/ethereum/ui/accountCard";
import { Card, Refusal } from "@/extras/ethereum/ui/card";
import { ArtifactPanel } from "./artifactPanel";
import { ContractPanel } from "./contractPanel";
import { AddressWatch } from "./outcome";
import { useArtifact, useBook, useContracts } from "./useContracts";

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
