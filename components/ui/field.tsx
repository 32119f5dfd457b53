/** A label and its input, with a hint or a fault below. */
import { type ComponentProps, type ReactNode, useId } from "react";
import { cn } from "./cn";

export interface FieldProps {
  readonly label: ReactNode;
  readonly hint?: ReactNode;
  /** The fault as a sentence. It replaces the hint, so that nothing moves. */
  readonly error?: string | undefined;
  readonly className?: string | undefined;
  readonly children: (aria: {
    readonly id: string;
    readonly "aria-describedby": string;
    readonly "aria-invalid": boolean;
  }) => ReactNode;
}

export function Field({ label, hint, error, className, children }: FieldProps) {
  const id = useId();
  const described = `${id}-about`;
  return (
    <div className={cn("flex min-w-0 flex-col gap-1.5", className)}>
      <label htmlFor={id} className="font-medium text-sm">
        {label}
      </label>
      {children({ id, "aria-describedby": described, "aria-invalid": error !== undefined })}
      <p id={described} className={cn("min-h-4 text-xs", error === undefined ? "text-faint" : "text-fail")}>
        {error ?? hint}
      </p>
    </div>
  );
}

/** Keeps a phone from changing what is typed. On iOS, `spellCheck` also controls curly quotes and long dashes. */
export const VERBATIM = { autoCapitalize: "off", autoCorrect: "off", spellCheck: false } as const;

export const Input = ({ className, ...rest }: ComponentProps<"input">) => (
  <input
    {...VERBATIM}
    className={cn(
      "touchable h-9 w-full min-w-0 rounded-md border border-edge/70 bg-page px-3 text-ink transition-colors placeholder:text-faint hover:border-edge aria-invalid:border-fail disabled:opacity-45",
      className,
    )}
    {...rest}
  />
);
