"use client";
/** The switch "Seal" beside a Submit button, and the line that explains it. */
import { cn } from "@/components/ui/cn";
import { Switch } from "@/components/ui/switch";
import type { SealChoice } from "@/lib/page/state/hooks/useSealing";

const EXPLANATION = "Seal encrypts a transaction until its place in the order is final.";

export interface SealProps {
  readonly choice: SealChoice;
  /** The ID of the element with the explanation. */
  readonly hintId: string;
  readonly className?: string;
}

export const SealSwitch = ({ choice: { isOn, refusal, set }, ...rest }: SealProps) => (
  <Switch
    label="Seal"
    title={refusal ?? EXPLANATION}
    isOn={isOn}
    disabled={refusal !== null}
    onChange={set}
    {...rest}
  />
);

export const SealHint = ({ choice: { refusal }, hintId, className }: SealProps) => (
  <p id={hintId} className={cn("text-faint text-xs", className)}>
    {refusal ?? EXPLANATION}
  </p>
);
