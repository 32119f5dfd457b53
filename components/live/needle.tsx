"use client";
/** The needle that points at the drawn seat. It jumps there, because on its way it would point at seats that were not drawn. */
import { useShown } from "@/lib/page/state/hooks/useShown";

export function Needle() {
  const turns = useShown((round, { table }) => (round?.drawn && table ? round.drawn.proposer / table.n : null));
  if (turns === null) return null;
  return (
    <div
      aria-hidden
      className="keep-colors pointer-events-none absolute top-[18.8%] left-[48.6%] h-[31.2%] w-[2.8%] origin-bottom text-propose"
      style={{ rotate: `${turns}turn` }}
    >
      <svg aria-hidden viewBox="0 0 28 26" className="block w-full">
        <path d="M14 0 L0 26 L28 26 Z" fill="currentColor" />
      </svg>
    </div>
  );
}
