"use client";
import dynamic from "next/dynamic";
import { NuqsAdapter } from "nuqs/adapters/next/app";
import { useEffect, useMemo, useState } from "react";
import { cn } from "@/components/ui/cn";
/** Opens the sandbox that the address describes, with its clock controls above the views of a table. */
import { Loading } from "@/components/ui/loading";
import { TabProvider } from "@/lib/page/state/useTab";
import type { Instant } from "@/lib/port/sandbox";
import { parseInstant } from "@/lib/port/sandboxLink";
import { ClockBar } from "./clockBar";
import { Fork } from "./fork";
import { useSandbox } from "./useSandbox";

const Shell = dynamic(() => import("@/components/shell/shell").then(({ Shell: Loaded }) => Loaded), {
  ssr: false,
  loading: () => <Loading what="the views" />,
});

export function SandboxPage() {
  const [query, setQuery] = useState<string | null>(null);
  useEffect(() => setQuery(window.location.search), []);
  const address = useMemo(() => (query === null ? null : new URLSearchParams(query)), [query]);
  const moment = useMemo(() => (address === null ? null : parseInstant(address)), [address]);
  const tab = useSandbox(moment, address?.get("run") ?? null);
  const [fork, setFork] = useState<Instant | null>(null);
  if (tab === null) return <Loading what="the sandbox" className="min-h-dvh" />;
  return (
    <NuqsAdapter>
      <div className="flex min-h-dvh flex-col md:h-dvh">
        <ClockBar
          sandbox={tab.sandbox}
          onFork={() => setFork(tab.sandbox.store.getState().standing?.instant ?? null)}
          onOpen={(settings) => {
            window.history.replaceState(null, "", `?${settings}`);
            setQuery(`?${settings}`);
          }}
        />
        {fork !== null && <Fork instant={fork} original={tab.sandbox} onClose={() => setFork(null)} />}
        {/* With a fork open, the table keeps its minimum height, and the page scrolls if the window is low. */}
        <div className={cn("min-h-0 flex-1 [&>div]:md:h-full", fork !== null && "md:min-h-160")}>
          <TabProvider value={tab}>
            <Shell />
          </TabProvider>
        </div>
      </div>
    </NuqsAdapter>
  );
}
