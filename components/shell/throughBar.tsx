"use client";
/** Says through whose eyes the table is seen, if not through the own ones. */
import { Eye } from "lucide-react";
import { usePerspective } from "@/components/navigation/perspective";
import { Bar } from "@/components/ui/bar";
import { Button } from "@/components/ui/button";
import { withSeat } from "@/lib/base/format";
import { useView } from "@/lib/page/state/useTab";
import { seatName } from "@/lib/trace/selectors/rounds";

export function ThroughBar() {
  const perspective = usePerspective();
  const seat = perspective?.seat ?? null;
  const name = useView((view) => (seat === null ? "" : seatName(view, seat)));
  if (perspective === null || seat === null) return null;
  return (
    <Bar
      tone="fault"
      icon={<Eye />}
      title={`As ${withSeat(name, seat)} sees it`}
      text="Submit and Pause now act on that practice validator. Your own validator keeps running."
    >
      <Button size="sm" onClick={() => perspective.look(null)}>
        Back to your validator
      </Button>
    </Bar>
  );
}
