/** Radio buttons as cards with an explanation, and the choice of a pace that is made of them. */
import type { ReactNode } from "react";
import { cn } from "@/components/ui/cn";
import { PRESET_TEXTS, type PresetText } from "@/lib/page/state/joining/tableForm";

interface PresetFieldProps {
  /** Undefined if the timing is that of no preset. */
  readonly preset: PresetText["preset"] | undefined;
  readonly onChange: (preset: PresetText["preset"]) => void;
}

/** The choice of a preset, which sets the duration of rounds. */
export const PresetField = ({ preset, onChange }: PresetFieldProps) => (
  <ChoiceGroup legend="Pace">
    {PRESET_TEXTS.map(({ preset: value, title, text }) => (
      <Choice
        key={value}
        name="pace"
        isWide={value === "steady"}
        title={title}
        text={text}
        checked={value === preset}
        onChoose={() => onChange(value)}
      />
    ))}
  </ChoiceGroup>
);

/** A group of options, each with an explanation. */
export const ChoiceGroup = ({ legend, children }: { readonly legend: string; readonly children: ReactNode }) => (
  <fieldset>
    <legend className="mb-1.5 font-medium text-sm">{legend}</legend>
    <div className="grid grid-cols-2 gap-2">{children}</div>
  </fieldset>
);

interface ChoiceProps {
  readonly name: string;
  readonly title: string;
  readonly text: string;
  readonly isWide?: boolean;
  readonly checked: boolean;
  readonly onChoose: () => void;
}

export const Choice = ({ name, title, text, isWide = false, checked, onChoose }: ChoiceProps) => (
  <label
    data-selected={checked}
    data-wide={isWide}
    className="relative flex flex-col rounded-md border border-line px-3 py-2 transition-colors hover:border-edge has-focus-visible:outline-2 has-focus-visible:outline-ink has-focus-visible:outline-offset-2 has-disabled:opacity-45 has-checked:border-ink has-checked:bg-raised has-checked:shadow-[inset_0_0_0_1px_var(--ink)] data-[wide=true]:col-span-2"
  >
    <input type="radio" name={name} checked={checked} onChange={onChoose} className="sr-only" />
    <span className="font-medium text-sm">{title}</span>
    <span className="text-muted text-xs">{text}</span>
  </label>
);

export interface SwitchProps {
  readonly title: string;
  readonly checked: boolean;
  readonly onChange: (checked: boolean) => void;
  /** The explanation. */
  readonly children: ReactNode;
  readonly className?: string;
  readonly disabled?: boolean;
}

export const Switch = ({ title, checked, onChange, children, className, disabled }: SwitchProps) => (
  <label className={cn("flex items-start gap-2 text-sm", className)}>
    <input
      type="checkbox"
      checked={checked}
      disabled={disabled}
      onChange={({ target }) => onChange(target.checked)}
      className="mt-1"
    />
    <span>
      <span className="font-medium">{title}</span>
      <span className="block text-muted text-xs">{children}</span>
    </span>
  </label>
);
