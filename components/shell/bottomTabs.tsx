"use client";
/** The navigation of a phone: three views, a button to submit, and a menu with everything else. */
import { Ellipsis, Plus } from "lucide-react";
import type { ReactNode } from "react";
import { useViewId } from "@/components/navigation/address";
import { useShell } from "@/components/navigation/shellState";
import { cn } from "@/components/ui/cn";
import { useTab } from "@/lib/page/state/useTab";
import { type OfferedView, THUMB_VIEWS } from "./views";

/** Tabs before the submit button. */
const BEFORE_SUBMIT = 2;

export function BottomTabs({ className }: { readonly className: string }) {
  const [current] = useViewId();
  const { open } = useShell();
  // A recording accepts no transactions.
  const takesAny = useTab().replay === undefined;
  return (
    <nav
      aria-label="Views"
      className={cn(
        "sticky bottom-0 z-20 flex border-line border-t bg-page pb-[env(safe-area-inset-bottom)] md:hidden",
        className,
      )}
    >
      {THUMB_VIEWS.slice(0, BEFORE_SUBMIT).map((view) => (
        <ViewTab key={view.id} view={view} />
      ))}
      {takesAny && (
        <TabButton label="Submit" onClick={() => open("submit")}>
          <Plus className="size-5" />
        </TabButton>
      )}
      {THUMB_VIEWS.slice(BEFORE_SUBMIT).map((view) => (
        <ViewTab key={view.id} view={view} />
      ))}
      <TabButton label="More" isCurrent={!THUMB_VIEWS.some(({ id }) => id === current)} onClick={() => open("more")}>
        <Ellipsis className="size-5" />
      </TabButton>
    </nav>
  );
}

function ViewTab({ view: { id, label, icon: Icon } }: { readonly view: OfferedView }) {
  const [current, go] = useViewId();
  return (
    <TabButton label={label} isCurrent={id === current} onClick={() => go(id)}>
      <Icon className="size-5" />
    </TabButton>
  );
}

interface TabButtonProps {
  readonly label: string;
  readonly isCurrent?: boolean;
  readonly onClick: () => void;
  readonly children: ReactNode;
}

const TabButton = ({ label, isCurrent = false, onClick, children }: TabButtonProps) => (
  <button
    type="button"
    aria-current={isCurrent ? "page" : undefined}
    onClick={onClick}
    className={cn(
      "flex h-14 min-w-0 flex-1 flex-col items-center justify-center gap-0.5 text-2xs flat:h-11 flat:min-[30rem]:flex-row flat:min-[30rem]:gap-2",
      isCurrent ? "font-medium text-ink" : "text-muted",
    )}
  >
    {children}
    <span className="max-w-full truncate px-0.5">{label}</span>
  </button>
);
