"use client";
/**
 * A second sandbox that starts from a moment of the first one, with its own clock controls and a comparison of both.
 */
import { X } from "lucide-react";
import { useMemo } from "react";
import { Ring } from "@/components/live/ring";
import { Button } from "@/components/ui/button";
import type { Sandbox } from "@/extras/sandbox/page/sandboxClient";
import { TabProvider } from "@/lib/page/state/useTab";
import { isFailure } from "@/lib/trace/selectors/rounds";
import type { SandboxStatus } from "@/lib/validator/port/sandbox";
import { Drive, Steps } from "./clockBar";
import { useSandbox, useSandboxState } from "./useSandbox";

export interface ForkProps {
  readonly from: SandboxStatus;
  readonly original: Sandbox;
  readonly onClose: () => void;
}

export function Fork({ from, original, onClose }: ForkProps) {
  const opened = useMemo(() => ({ instant: from.instant, problems: [], original: from }), [from]);
  const tab = useSandbox(opened, null);
  if (tab === null) return null;
  return (
    <section
      aria-label="Fork"
      className="flex shrink-0 flex-col gap-4 border-fault/40 border-b border-dashed p-3 md:h-80 md:flex-row"
    >
      <TabProvider value={tab}>
        <Ring className="aspect-square h-72 self-center md:h-full" />
      </TabProvider>
      <Comparison original={original} fork={tab.sandbox} onClose={onClose} />
    </section>
  );
}

function Comparison({ original, fork, onClose }: Pick<ForkProps, "original" | "onClose"> & { readonly fork: Sandbox }) {
  const one = useSandboxState(original, (state) => state.status);
  const other = useSandboxState(fork, (state) => state.status);
  const failed = useSandboxState(fork, (state) => state.failed);
  if (failed !== null) return <p className="flex-1 text-fail text-sm">{`The fork has stopped: ${failed}.`}</p>;
  if (one === null || other === null || other.goal !== null)
    return <p className="flex-1 text-muted text-sm">Replaying up to the same moment …</p>;
  const isSameMoment = one.wallMs === other.wallMs;
  return (
    <div className="flex min-w-0 flex-1 flex-col gap-3 text-sm">
      <div className="flex flex-wrap items-center gap-2">
        <b className="font-semibold">The fork</b>
        <Drive sandbox={fork} />
        <Steps sandbox={fork} />
        <Button size="icon" variant="ghost" className="ml-auto" aria-label="Close the fork" onClick={onClose}>
          <X />
        </Button>
      </div>
      <table className="w-full max-w-lg table-fixed text-left md:table-auto">
        <thead>
          <tr className="text-muted">
            <th className="font-normal">{isSameMoment ? "at the same moment" : "at different moments"}</th>
            <th className="font-normal">first</th>
            <th className="font-normal">fork</th>
          </tr>
        </thead>
        <tbody>
          {FIGURES.map(([name, figure]) => (
            <tr key={name} className={isSameMoment && figure(one) !== figure(other) ? "text-fault" : ""}>
              <td>{name}</td>
              <td className="break-all font-mono">{figure(one)}</td>
              <td className="break-all font-mono">{figure(other)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <p className="text-muted">{verdict(one, other)}</p>
    </div>
  );
}

const FIGURES: readonly (readonly [string, (status: SandboxStatus) => string])[] = [
  ["virtual time", ({ wallMs }) => `${((wallMs % 1_000_000_000) / 1_000).toFixed(2)} s`],
  ["events", ({ instant }) => String(instant.events)],
  ["final blocks", ({ view }) => String(view.tip.height)],
  ["last block", ({ view }) => view.tip.id.slice(0, 8)],
  ["failed rounds", ({ view }) => String(view.failed.filter(isFailure).length)],
  ["digest", ({ digest }) => digest.slice(0, 8)],
];

/** Says whether the two tables have different blocks at the same height. */
function verdict(one: SandboxStatus, other: SandboxStatus): string {
  if (one.digest === other.digest) return "The two runs are identical, event by event.";
  const split = one.view.blocks.find((block) =>
    other.view.blocks.some((it) => it.height === block.height && it.id !== block.id),
  );
  return split === undefined
    ? "The two runs have the same blocks so far."
    : `The blocks differ from height ${split.height} on. These are two separate runs, so this is not a consensus fork.`;
}
