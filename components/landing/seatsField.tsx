"use client";
/** The number of seats, by a slider or typed, and what it means for quorum and failures. */
import { useId, useState } from "react";
import { cn } from "@/components/ui/cn";
import { numberIn } from "@/lib/base/pasted";
import { quorumSentence, SEAT_STEP_MAX, seatsAt, stepOfSeats } from "@/lib/page/state/joining/tableForm";

export interface SeatsFieldProps {
  /** NaN while no number is typed. */
  readonly seats: number;
  readonly error: string | undefined;
  readonly onChange: (seats: number) => void;
}

export function SeatsField({ seats, error, onChange }: SeatsFieldProps) {
  const id = useId();
  const [typed, setTyped] = useState<string | null>(null);

  function type(text: string): void {
    setTyped(text);
    onChange(numberIn(text) ?? Number.NaN);
  }

  return (
    <div className="flex flex-col gap-1.5">
      <div className="flex items-center justify-between">
        <label htmlFor={id} className="font-medium text-sm">
          Seats
        </label>
        <input
          aria-label="Number of seats"
          aria-describedby={`${id}-about`}
          aria-invalid={error !== undefined}
          inputMode="numeric"
          autoComplete="off"
          value={typed ?? seats}
          onChange={(event) => type(event.target.value)}
          className="touchable h-7 w-14 rounded-md border border-edge/70 bg-page text-center font-mono font-semibold text-lg transition-colors hover:border-edge aria-invalid:border-fail disabled:opacity-45"
        />
      </div>
      <input
        id={id}
        type="range"
        min={0}
        max={SEAT_STEP_MAX}
        value={stepOfSeats(seats)}
        aria-valuetext={`${seats}`}
        aria-describedby={`${id}-about`}
        onChange={(event) => {
          setTyped(null);
          onChange(seatsAt(event.target.valueAsNumber));
        }}
        className="slider disabled:opacity-45"
      />
      <p id={`${id}-about`} className={cn("min-h-4 text-xs", error === undefined ? "text-faint" : "text-fail")}>
        {error ?? quorumSentence(seats)}
      </p>
    </div>
  );
}
