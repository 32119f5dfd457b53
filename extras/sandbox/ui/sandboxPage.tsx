"use client";
/** Opens the sandbox that the address describes: its clock controls above the views of a table, or its compact form. */
import { NuqsAdapter } from "nuqs/adapters/react";
import { useEffect, useMemo, useState } from "react";
import { RoutesContext, useRoutes, withTheme } from "@/components/navigation/routes";
import { cn } from "@/components/ui/cn";
import { later } from "@/components/ui/later";
import { Loading } from "@/components/ui/loading";
import { parsePosition } from "@/lib/page/state/history/position";
import { TabProvider } from "@/lib/page/state/useTab";
import type { SandboxStatus } from "@/lib/validator/port/sandbox";
import { type Opened, parseInstant } from "@/lib/validator/port/sandboxLink";
import { ClockBar, type ClockBarProps } from "./clockBar";
import { Fork } from "./fork";
import { JumpProgress } from "./jumpProgress";
import { useSandbox } from "./useSandbox";

const LOADING = <Loading what="the views" />;
const Shell = later(() => import("@/components/shell/shell").then((it) => it.Shell), LOADING, false);
const Compact = later(() => import("./compact").then((it) => it.Compact), LOADING, false);

export function SandboxPage() {
  const [query, setQuery] = useState<string | null>(null);
  useEffect(() => {
    // Back and Forward also change the view, which must not start the table again.
    const follow = () =>
      setQuery((known) =>
        known !== null && isSameRun(known, window.location.search) ? known : window.location.search,
      );
    follow();
    window.addEventListener("popstate", follow);
    return () => window.removeEventListener("popstate", follow);
  }, []);
  const address = useMemo(() => (query === null ? null : new URLSearchParams(query)), [query]);
  const moment = useMemo(() => (address === null ? null : openedBy(address)), [address]);
  const isCompact = address !== null && !["0", null].includes(address.get("compact"));
  const tab = useSandbox(moment, address?.get("run") ?? null, isCompact);
  const routes = useRoutes();
  if (tab === null) return <Loading what="the sandbox" className="min-h-dvh" />;
  function reopen(settings: string): void {
    const next = withTheme(`?${settings}`);
    window.history.replaceState(null, "", next);
    setQuery(next);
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
