"use client";
/** What a tile says in place of its round while its validator fails or catches up, large enough to be read from across a room. */
import { Download, MessageSquareOff, Pause } from "lucide-react";
import type { ReactNode } from "react";
import { cn } from "@/components/ui/cn";
import { describeLack } from "@/lib/page/selectors/blockRow";
import type { Withholding } from "@/lib/page/selectors/withholding";
import { useView } from "@/lib/page/state/useTab";
import { useRowTop } from "./useRowTop";

export function Paused() {
  const tip = useView((view) => view.tip.height);
  const top = useRowTop();
  return (
    <Card icon={<Pause aria-hidden className="fill-current" />} title="Paused" className="bg-pause">
      {`Not voting. ${describeLack(tip, top)}`}
    </Card>
  );
}

export function CatchingUp() {
  const tip = useView((view) => view.tip.height);
  const top = useRowTop();
  return (
    <Card icon={<Download aria-hidden />} title="Catching up" className="border border-line bg-raised text-ink!">
      {top > tip ? describeLack(tip, top) : "Waiting for news of the other validators."}
    </Card>
  );
}

export const Withholds = ({ title, text }: Withholding) => (
  <Card icon={<MessageSquareOff aria-hidden />} title={title} className="bg-fault">
    {text}
  </Card>
);

interface CardProps {
  readonly icon: ReactNode;
  readonly title: string;
  readonly className: string;
  readonly children: string;
}

/** Only the title is announced, because the text may change with every block. */
const Card = ({ icon, title, className, children }: CardProps) => (
  <div className={cn("keep-colors flex grow flex-col justify-center rounded-lg px-4 text-page", className)}>
    <p
      role="status"
      className="flex items-center gap-2 font-bold text-[1.75rem]/9 tracking-tight *:size-[0.9em] *:shrink-0 ample:text-4xl"
    >
      {icon} {title}
    </p>
    <p className="font-medium text-base/5 ample:text-lg">{children}</p>
  </div>
);
