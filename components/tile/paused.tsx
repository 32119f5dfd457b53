"use client";
/** What a paused tile says in place of its round, large enough to be read from across a room. */
import { Pause } from "lucide-react";
import { useView } from "@/lib/page/state/useTab";

export function Paused() {
  const height = useView(({ tip }) => tip.height);
  return (
    <div
      role="status"
      className="keep-colors absolute inset-x-0 inset-y-3 flex flex-col justify-center rounded-lg bg-[#ffd84d] px-4 text-[#0b0f14]"
    >
      <p className="flex items-center gap-2 font-bold text-4xl tracking-tight">
        <Pause aria-hidden className="size-9 fill-current" /> Paused
      </p>
      <p className="font-medium">{`Not voting. This chain stays at #${height}.`}</p>
    </div>
  );
}
