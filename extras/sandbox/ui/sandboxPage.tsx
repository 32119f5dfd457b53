"use client";
import { X } from "lucide-react";
/** Opens the sandbox that the address describes: its clock controls above the views of a table, or its compact form. */
import { NuqsAdapter } from "nuqs/adapters/react";
import { useEffect, useMemo, useState } from "react";
import { Ring } from "@/components/live/ring";
import { RoutesContext, useRoutes, withTheme } from "@/components/navigation/routes";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { later } from "@/components/ui/later";
import { Loading } from "@/components/ui/loading";
import { compareRuns } from "@/extras/sandbox/page/compareRuns";
import type { Sandbox } from "@/extras/sandbox/page/sandboxClient";
import { parsePosition } from "@/lib/page/state/history/position";
import { TabProvider } from "@/lib/page/state/useTab";
import { isFailure } from "@/lib/trace/selectors/rounds";
import type { SandboxStatus } from "@/lib/validator/port/sandbox";
import { type Opened, parseInstant } from "@/lib/validator/port/sandboxLink";
import { ClockBar, type ClockBarProps, Drive, Steps } from "./clockBar";
import { useSandbox, useSandboxState } from "./useSandbox";

const LOADING = <Loading what="the views" />;
const Shell = later(() => import("@/components/shell/shell").then((it) => it.Shell), LOADING, false);
const Compact = later(() => import("./compact").then((it) => it.Compact), LOADING, false);

export function SandboxPage() {
  // Another object starts another table, also with the same settings.
  const [address, setAddress] = useState<URLSearchParams | null>(null);
  useEffect(() => {
    // Back and Forward also change the view, which must not start the table again.
    const follow = () =>
      setAddress((known) =>
        known !== null && isSameRun(String(known), window.location.search)
          ? known
          : new URLSearchParams(window.location.search),
      );
    follow();
    window.addEventListener("popstate", follow);
    return () => window.removeEventListener("popstate", follow);
  }, []);
  const moment = useMemo(() => (address === null ? null : openedBy(address)), [address]);
  const isCompact = address !== null && !["0", null].includes(address.get("compact"));
  const tab = useSandbox(moment, address?.get("run") ?? null, isCompact);
  const routes = useRoutes();
  if (tab === null) return <Loading what="the sandbox" className="min-h-dvh" />;
  function reopen(settings: string): void {
    const next = withTheme(`?${settings}`);
    window.history.replaceState(null, "", next);
    setAddress(new URLSearchParams(next));
  }
  return (
    <NuqsAdapter>
      <RoutesContext value={window.top === window ? routes : null}>
        <TabProvider value={tab}>
          {isCompact ? (
            <Compact sandbox={tab.sandbox} />
          ) : (
            <Full sandbox={tab.sandbox} isMoment={moment?.instant.events !== 0} onOpen={reopen} />
          )}
          <JumpProgress sandbox={tab.sandbox} />
        </TabProvider>
      </RoutesContext>
    </NuqsAdapter>
  );
}

function openedBy(address: URLSearchParams): Opened {
  const position = parsePosition(address);
  return { ...parseInstant(address), ...(position !== null && "stage" in position && { heldHeight: position.height }) };
}

function isSameRun(a: string, b: string): boolean {
  const runOf = (query: string): string => JSON.stringify(parseInstant(new URLSearchParams(query)).instant);
  return runOf(a) === runOf(b);
}

function Full({ sandbox, ...rest }: Omit<ClockBarProps, "onFork">) {
  const [fork, setFork] = useState<SandboxStatus | null>(null);
  return (
    <div className="flex min-h-dvh flex-col md:h-dvh tile:has-data-live:h-dvh">
      <ClockBar sandbox={sandbox} onFork={() => void sandbox.freeze().then(setFork)} {...rest} />
      {fork !== null && <Fork from={fork} original={sandbox} onClose={() => setFork(null)} />}
      {/* With a fork open, the table keeps its minimum height, and the page scrolls if the window is low. */}
      <div
        className={cn(
          "min-h-0 flex-1 [&>div]:md:h-full tile:has-data-live:min-h-68 tile:[&>div]:has-data-live:h-full! tile:[&>div]:has-data-live:min-h-0",
          fork !== null && "md:min-h-160",
        )}
      >
        <Shell />
      </div>
    </div>
  );
}

/** Shows how far a sandbox is on its way to a distant event, and lets the user stop it. */
function JumpProgress({ sandbox }: { readonly sandbox: Sandbox }) {
  const progress = useSandboxState(sandbox, ({ status }) =>
    status?.goal == null ? null : `Computing event ${status.instant.events} of ${status.goal} …`,
  );
  if (progress === null) return null;
  return (
    <p className="fixed bottom-3 left-3 z-50 flex items-center gap-2 rounded-lg border border-line bg-raised p-2 text-sm tabular-nums">
      <Button size="sm" onClick={() => sandbox.run(0)}>
        Stop here
      </Button>
      {progress}
    </p>
  );
}

interface ForkProps {
  readonly from: SandboxStatus;
  readonly original: Sandbox;
  readonly onClose: () => void;
}

/**
 * A second sandbox that starts from a moment of the first one, with its own clock controls and a comparison of both.
 */
function Fork({ from, original, onClose }: ForkProps) {
  const opened = useMemo(() => ({ instant: from.instant, warnings: [], original: from }), [from]);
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
      <p className="text-muted">{compareRuns(one, other)}</p>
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
