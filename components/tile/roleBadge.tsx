"use client";
import { type OwnRole, ownRole } from "@/components/tile/selectors/ownRole";
/** The role of this tab's validator, beside its name. Among several windows, the proposer's must stand out. */
import { cn } from "@/components/ui/cn";
import { useShown } from "@/lib/page/state/hooks/useShown";

const TONES: Readonly<Partial<Record<OwnRole, string>>> = {
  proposer: "border-propose bg-propose text-page",
  committer: "border-commit border-dashed text-commit",
  paused: "border-pause bg-pause text-page",
  halted: "border-fail text-fail",
  stopped: "border-fail text-fail",
};

export function RoleBadge() {
  const role = useShown(ownRole);
  return (
    <span
      className={cn("shrink-0 rounded-full border px-2.5 py-px font-semibold", TONES[role] ?? "border-line text-muted")}
    >
      {role}
    </span>
  );
}
