"use client";
/** A bar above the view: what is the matter, and what can be done about it. */
import { ChevronDown } from "lucide-react";
import { createContext, type ReactNode, useContext, useEffect, useState } from "react";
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

const Folding = createContext({ isOpen: true, setOpen: (_isOpen: boolean): void => undefined });

/** The bars, most urgent first. Until it is opened, a phone shows one line: the first title with its first button. */
export function BarStack({ children }: { readonly children: ReactNode }) {
  const [isOpen, setOpen] = useState(false);
  return (
    // At a large zoom the bars scroll, so that the view keeps most of the window.
    <section
      aria-label="Notices"
      className={cn("max-h-[40dvh] shrink-0 overflow-y-auto flat:max-h-[25dvh]", !isOpen && "upright:[&>*~*]:hidden")}
    >
      <Folding value={{ isOpen, setOpen }}>{children}</Folding>
    </section>
  );
}

export function Bar({ tone, icon, title, text, children }: BarProps) {
  const { isOpen, setOpen } = useContext(Folding);
  // The next notice starts as one line again.
  useEffect(() => () => setOpen(false), [setOpen]);
  return (
    <div
      ref={handFocusOn}
      className={cn(
        "flex flex-wrap items-center gap-x-3 gap-y-2 border-b px-4 py-2 text-sm upright:gap-x-2 upright:px-3",
        !isOpen && "upright:flex-nowrap upright:py-0.5",
        TONES[tone],
      )}
    >
      <div className="relative flex min-w-0 flex-1 basis-64 items-center gap-[inherit] upright:min-h-11 [&_svg]:size-4 [&_svg]:shrink-0">
        {icon}
        <p className={cn("min-w-0 flex-1 [overflow-wrap:anywhere]", !isOpen && "upright:truncate")}>
          <b className="mr-1 font-semibold">{title}</b>
          {text !== undefined && <span className={cn("text-muted", !isOpen && "upright:hidden")}> {text}</span>}
        </p>
        <button
          type="button"
          aria-label="Details and other notices"
          aria-expanded={isOpen}
          onClick={() => setOpen(!isOpen)}
          className="absolute inset-0 md:hidden"
        />
        <ChevronDown aria-hidden className={cn("md:hidden", isOpen && "rotate-180")} />
      </div>
      <div className={cn("flex flex-wrap gap-2", !isOpen && "upright:[&>*~*]:hidden")}>{children}</div>
    </div>
  );
}
