/** The parts that the panels of the Ethereum view share. */
import { type ReactNode, useId } from "react";
import { cn } from "@/components/ui/cn";
import { CopyButton } from "@/components/ui/copyButton";
import { useTabState } from "@/lib/page/state/useTab";
import { paramsIn } from "@/lib/validator/session/state";

interface CardProps {
  readonly title: string;
  readonly className?: string;
  readonly children: ReactNode;
}

export function Card({ title, className, children }: CardProps) {
  const id = useId();
  return (
    <section
      aria-labelledby={id}
      className={cn("flex min-w-0 flex-col gap-3 rounded-lg border border-line bg-panel p-4", className)}
    >
      <h3 id={id} className="font-medium text-muted text-xs">
        {title}
      </h3>
      {children}
    </section>
  );
}

interface CopyableProps {
  readonly text: string;
  /** What the text is, such as "the address". */
  readonly what: string;
  /** Default: the text. */
  readonly children?: ReactNode;
}

export const Copyable = ({ text, what, children }: CopyableProps) => (
  <span className="flex items-center justify-between gap-2">
    {children ?? <span className="min-w-0 break-all font-mono text-xs">{text}</span>}
    <CopyButton variant="ghost" size="icon" className="-my-1.5" text={text} label={`Copy ${what}`} />
  </span>
);

export const Refusal = ({ text }: { readonly text: string | null }) =>
  text !== null && (
    <p role="alert" className="break-words text-fail text-sm">
      {text}
    </p>
  );

/** Stands beside a button that is disabled for this reason. */
export const EndedHint = () => <p className="text-muted text-sm">The chain has ended, and takes no transactions.</p>;

/** The first thing in the Ethereum view and the Bridge view once the portal is frozen. */
export const EndedNotice = ({ text, children }: { readonly text: string; readonly children: ReactNode }) => (
  <div className="flex flex-col gap-3 rounded-lg border border-frozen/50 bg-frozen/8 p-4">
    <p role="alert" className="text-sm">
      <b className="block font-semibold text-lg">This chain has ended</b> Its portal on the Layer 1 is frozen. {text}
    </p>
    <div className="flex flex-wrap items-center gap-2 empty:hidden @max-md:*:grow">{children}</div>
  </div>
);

export const SELECT =
  "touchable h-9 w-full min-w-0 rounded-md border border-edge/70 bg-page px-2 text-ink text-sm transition-colors hover:border-edge";

interface SealProps {
  /** What is sealed, such as "payment". */
  readonly what: string;
  readonly isOn: boolean;
  readonly onChange: (isOn: boolean) => void;
}

/** Renders nothing while the table allows no sealing. */
export function SealSwitch({ what, isOn, onChange }: SealProps) {
  const params = useTabState(paramsIn);
  if (!params?.sealedMax) return null;
  return (
    <label className="touchable mb-2 flex items-start gap-2 text-sm">
      <input type="checkbox" checked={isOn} onChange={({ target }) => onChange(target.checked)} className="mt-1" />
      <span>
        <span className="font-medium">Seal</span>
        <span className="block text-muted text-xs">
          No validator can read the {what} until its place is final.{" "}
          {params.evm?.rules === undefined
            ? "A dishonest validator can still front-run it, by making the chain skip it and submitting it again."
            : "It then executes at that place or never."}
        </span>
      </span>
    </label>
  );
}
