"use client";
/** Starting over: the button that creates and offers a new table, its question in the menu, and the offer that others see. */
import { RotateCcw } from "lucide-react";
import { useState } from "react";
import { usePerspective } from "@/components/navigation/perspective";
import { useRoutes } from "@/components/navigation/routes";
import { Bar } from "@/components/ui/bar";
import { Button, type ButtonProps } from "@/components/ui/button";
import { Dialog } from "@/components/ui/dialog";
import { loadedAhead } from "@/components/ui/later";
import { errorToast } from "@/components/ui/toaster";
import { sessionMemory } from "@/lib/page/state/browser/storages";
import { rememberName } from "@/lib/page/state/joining/nameHere";
import type { PageState } from "@/lib/page/state/pageSession";
import { useTab } from "@/lib/page/state/useTab";

const loadStartOver = loadedAhead(() => import("./newTable"));

/** The page's own session, also while it looks through a practice validator, and a way to take its name to another table. */
function useMoving() {
  const tab = useTab();
  const { session } = usePerspective()?.own ?? tab;
  const routes = useRoutes();
  function moveTo(code: string): void {
    rememberName(sessionMemory(), code, session.store.getState().name);
    routes?.openTable(code);
  }
  return { session, moveTo };
}

export function StartOverButton(props: Pick<ButtonProps, "size" | "variant">) {
  const { session, moveTo } = useMoving();
  const [isAsking, setAsking] = useState(false);
  function start(): void {
    setAsking(true);
    loadStartOver()
      .then(({ startOver }) => startOver(window, session))
      .then(moveTo, ({ message }: Error) => {
        errorToast(message);
        setAsking(false);
      });
  }
  return (
    <Button variant="primary" {...props} aria-disabled={isAsking} onClick={start}>
      Start over
    </Button>
  );
}

export const StartOverDialog = ({ onClose }: { readonly onClose: () => void }) => (
  <Dialog
    open
    onOpenChange={onClose}
    title="Start over with a new table?"
    description="The new table has the same settings, and every tab here is invited. The chain starts again. This table does not change, and can resume if its validators return."
  >
    <div className="flex justify-end gap-2">
      <Button variant="ghost" onClick={onClose}>
        Stay
      </Button>
      <StartOverButton />
    </div>
  </Dialog>
);

interface OfferBarProps {
  readonly offer: NonNullable<PageState["offer"]>;
  readonly onDismiss: () => void;
}

export function OfferBar({ offer: { by, code }, onDismiss }: OfferBarProps) {
  const { moveTo } = useMoving();
  return (
    <Bar
      tone="warn"
      icon={<RotateCcw />}
      title={`${by} has started over with a new table`}
      text="You keep your name, and the chain starts again. This table does not change, and can resume if its validators return."
    >
      <Button size="sm" variant="primary" onClick={() => moveTo(code)}>
        Join the new table
      </Button>
      <Button size="sm" variant="ghost" onClick={onDismiss}>
        Dismiss
      </Button>
    </Bar>
  );
}
