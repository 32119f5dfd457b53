"use client";
/** Partitions the table: which seats are on which side, what follows, and which links this page cannot cut. */
import { useState } from "react";
import { Button } from "@/components/ui/button";
import { Dialog } from "@/components/ui/dialog";
import { splitOf } from "@/lib/page/selectors/faultChoices";
import { useSeatSummaries, useTab, useView } from "@/lib/page/state/useTab";
import { formatList } from "@/lib/trace/selectors/rounds";
import { useInject } from "./useInject";

export interface SplitDialogProps {
  readonly onClose: () => void;
}

export function SplitDialog({ onClose }: SplitDialogProps) {
  const { faults } = useTab();
  const { inject, refused } = useInject();
  const seats = useSeatSummaries();
  const q = useView(({ table }) => table?.q ?? 0);
  const own = faults.seats();
  const n = seats.length;
  const [side, setSide] = useState<readonly number[]>(() => halfOf(n, own));
  const isSplit = side.length > 0 && side.length < n;
  const { cuts, leaks } = isSplit ? splitOf(side, n, own) : { cuts: [], leaks: [] };
  const toggle = (seat: number) => setSide(side.includes(seat) ? side.filter((it) => it !== seat) : [...side, seat]);

  async function split(): Promise<void> {
    const injected = await Promise.all(cuts.map(({ seat, seats }) => inject(seat, { type: "cut", seats })));
    if (injected.every(Boolean)) onClose();
  }

  return (
    <Dialog
      open
      onOpenChange={(open) => !open && onClose()}
      title="Split the table"
      description="Partitions the network: no messages pass between the seats you choose and the rest."
    >
      <fieldset className="flex flex-wrap gap-2">
        <legend className="sr-only">Seats on one side</legend>
        {seats.map(({ seat, name }) => (
          <label
            key={seat}
            className="touchable flex h-8 items-center gap-2 rounded-md border border-line px-2 text-sm"
          >
            <input type="checkbox" checked={side.includes(seat)} onChange={() => toggle(seat)} />
            {`${seat} ${name}`}
          </label>
        ))}
      </fieldset>
      <p role="status" className="mt-4 min-h-10 text-sm">
        {isSplit
          ? leaks.length === 0 && sentence(side.length, n - side.length, q)
          : "Each side needs at least one seat."}
        {leaks.length > 0 && <span className="text-warn">{describeLeak(leaks)}</span>}
      </p>
      {refused !== null && (
        <p role="alert" className="text-sm text-warn">
          {refused}
        </p>
      )}
      <div className="mt-4 flex justify-end gap-2">
        <Button variant="ghost" onClick={onClose}>
          Cancel
        </Button>
        <Button variant="danger" disabled={cuts.length === 0} onClick={() => void split()}>
          Split
        </Button>
      </div>
    </Dialog>
  );
}

/** Suggests half of the table, beginning with this page's seats, whose links it can cut. */
function halfOf(n: number, own: readonly number[]): readonly number[] {
  const others = Array.from({ length: n }, (_, seat) => seat).filter((seat) => !own.includes(seat));
  return [...own, ...others].slice(0, Math.max(1, Math.floor(n / 2)));
}

function sentence(one: number, other: number, q: number): string {
  if (one < q && other < q) return `${one} and ${other}: neither side has a quorum of ${q}, so no block becomes final.`;
  return `The side with ${Math.max(one, other)} has a quorum of ${q} and continues; the other side waits.`;
}

const describeLeak = (leaks: readonly (readonly [number, number])[]): string =>
  `The split is incomplete: seats ${formatList([...new Set(leaks.flat())].toSorted((a, b) => a - b).map(String))} do not run in this page and can still reach each other.`;
