"use client";
/** A bar above the view: what is the matter, and what can be done about it. */
import { ChevronDown } from "lucide-react";
import { createContext, type ReactNode, useContext, useEffect, useLayoutEffect, useRef, useState } from "react";
import { Button } from "./button";
import { cn } from "./cn";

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
  /** True if the text warns of what a button does. Where the text is folded away, the buttons are too. */
  readonly isWarning?: boolean | undefined;
  readonly children?: ReactNode;
}

const Folding = createContext({ isOpen: true, others: 0, setOpen: (_isOpen: boolean): void => undefined });

/**
 * The bars, most urgent first. Until the stack is opened, only the first bar takes space, and in a small window only one line:
 * its title and its first button.
 */
export function BarStack({ children }: { readonly children: ReactNode }) {
  const [isOpen, setOpen] = useState(false);
  const [others, setOthers] = useState(0);
  const stack = useRef<HTMLElement>(null);
  // Each child decides by itself whether it draws a bar.
  useLayoutEffect(() => {
    const { current } = stack;
    if (current === null) return;
    const count = () => setOthers(Math.max(0, current.childElementCount - 1));
    const observer = new MutationObserver(count);
    observer.observe(current, { childList: true });
    count();
    return () => observer.disconnect();
  }, []);
  return (
    // At a large zoom the bars scroll, so that the view keeps most of the window.
    <section
      ref={stack}
      aria-label="Notices"
      className={cn("max-h-[40dvh] shrink-0 overflow-y-auto [&>*~*_[data-fold]]:hidden", !isOpen && "[&>*~*]:hidden")}
    >
      <Folding value={{ isOpen, others, setOpen }}>{children}</Folding>
    </section>
  );
}

export function Bar({ tone, icon, title, text, isWarning = false, children }: BarProps) {
  const { isOpen, setOpen } = useContext(Folding);
  const folded = isWarning ? "upright:hidden" : "upright:[&>*~*]:hidden";
  return (
    <BarFrame tone={tone}>
      <div className="flex min-w-0 flex-1 basis-64 items-center gap-[inherit] [&_svg]:size-4 [&_svg]:shrink-0">
        {icon}
        <p className={cn("min-w-0 flex-1 [overflow-wrap:anywhere]", !isOpen && "upright:truncate")}>
          <b className="mr-1 font-semibold">{title}</b>
          {text !== undefined && <span className={cn("text-muted", !isOpen && "upright:hidden")}> {text}</span>}
        </p>
      </div>
      <div className={cn("flex flex-wrap gap-2", !isOpen && folded)}>{children}</div>
      {isWarning && !isOpen && (
        <Button size="sm" variant="primary" className="md:hidden" onClick={() => setOpen(true)}>
          Review
        </Button>
      )}
    </BarFrame>
  );
}

/** A bar with any content, and the button that opens the stack. @param label makes the bar a region of that name */
export function BarFrame({ tone, label, children }: Pick<BarProps, "tone" | "children"> & { readonly label?: string }) {
  const { isOpen, others, setOpen } = useContext(Folding);
  // The next notice starts as one line again.
  useEffect(() => () => setOpen(false), [setOpen]);
  return (
    <section
      aria-label={label}
      className={cn(
        "flex items-start gap-1 border-b px-4 py-2 text-sm upright:py-0.5 upright:pr-1 upright:pl-3 tile:pointer-coarse:py-0 tile:pointer-coarse:[&_.touchable]:min-h-9",
        TONES[tone],
      )}
    >
      <div
        className={cn(
          "flex min-w-0 flex-1 flex-wrap items-center gap-x-3 gap-y-2 self-center upright:gap-x-2",
          isOpen ? "upright:py-1" : "upright:flex-nowrap",
        )}
      >
        {children}
      </div>
      <Button
        data-fold
        size="sm"
        variant="ghost"
        aria-label="Details and other notices"
        title={others > 0 ? `${others} more` : undefined}
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
        className={cn("gap-0.5 px-1.5", others === 0 && "md:hidden")}
      >
        {others > 0 && `+${others}`}
        <ChevronDown aria-hidden className={cn(isOpen && "rotate-180")} />
      </Button>
    </section>
  );
}
