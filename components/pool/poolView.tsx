"use client";
/** The Pool view: waiting transactions, forms to submit some, a load generator, and latency. */

import { Scroller } from "@/components/ui/scroller";
import { useTab } from "@/lib/page/state/useTab";
import { Compose } from "./compose";
import { Figures } from "./figures";
import { LoadPanel } from "./loadPanel";
import { OwnList } from "./ownList";
import { Squares } from "./squares";

export const PoolView = () => (
  <Scroller label="Pool" className="min-h-0 flex-1 overflow-y-auto p-4">
    <div className="mx-auto flex max-w-5xl flex-col gap-6">
      <Squares />
      <Forms />
      <Figures />
      <OwnList />
    </div>
  </Scroller>
);

/** A recording accepts no transactions. */
function Forms() {
  if (useTab().replay !== undefined) return null;
  return (
    <div className="grid gap-6 xl:grid-cols-2 [&>section]:mt-0">
      <Compose />
      <LoadPanel />
    </div>
  );
}
