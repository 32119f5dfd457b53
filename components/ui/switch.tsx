/** A switch with its label. */
import { cn } from "./cn";

export interface SwitchProps {
  readonly label: string;
  readonly title: string;
  readonly isOn: boolean;
  readonly disabled: boolean;
  readonly onChange: (isOn: boolean) => void;
  /** The ID of an element that explains the switch. */
  readonly hintId?: string;
  readonly className?: string | undefined;
}

export function Switch({ label, title, isOn, disabled, onChange, hintId, className }: SwitchProps) {
  return (
    <label
      title={title}
      className={cn(
        "flex h-10 pointer-coarse:h-11 shrink-0 select-none items-center gap-2 px-1 font-medium text-sm",
        disabled ? "cursor-not-allowed text-faint" : "cursor-pointer",
        className,
      )}
    >
      <button
        type="button"
        role="switch"
        aria-checked={isOn}
        aria-describedby={hintId}
        disabled={disabled}
        onClick={() => onChange(!isOn)}
        className="touchable group flex shrink-0 items-center justify-center rounded-full disabled:opacity-45"
      >
        <span className="flex h-5 w-9 items-center rounded-full border border-edge px-0.5 transition-colors group-aria-checked:border-ink group-aria-checked:bg-ink">
          <span className="keep-colors size-3.5 rounded-full bg-muted transition-transform group-aria-checked:translate-x-4 group-aria-checked:bg-page" />
        </span>
      </button>
      {label}
    </label>
  );
}
