/** A bar above the view: what is the matter, and what can be done about it. */
import type { ReactNode } from "react";
import { cn } from "@/components/ui/cn";
import { handFocusOn } from "@/components/ui/focusReturn";

const TONES = {
  fail: "border-fail/40 bg-fail/10 [&_svg]:text-fail",
  warn: "border-warn/40 bg-warn/10 [&_svg]:text-warn",
  fault: "border-fault/40 bg-fault/10 border-dashed [&_svg]:text-fault",
  plain: "border-line bg-panel [&_svg]:text-muted",
  frozen: "border-frozen/40 bg-frozen/10 [&_svg]:text-frozen",
} as const;

interface BarProps {
  readonly tone: keyof typeof TONES;
  readonly icon: ReactNode;
  readonly title: string;
  readonly text?: string;
  readonly children?: ReactNode;
}

export const Bar = ({ tone, icon, title, text, children }: BarProps) => (
  <div
    ref={handFocusOn}
    className={cn("flex flex-wrap items-center gap-x-3 gap-y-2 border-b px-4 py-2 text-sm flat:py-1", TONES[tone])}
  >
    <span className="[&_svg]:size-4">{icon}</span>
    <p className="min-w-0 flex-1 basis-48 [overflow-wrap:anywhere] sm:basis-64">
      <b className="mr-1 font-semibold">{title}</b>
      {text !== undefined && <span className="text-muted"> {text}</span>}
    </p>
    <div className="flex flex-wrap gap-2">{children}</div>
  </div>
);
