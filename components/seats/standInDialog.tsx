"use client";
/** Asks a newcomer for its name, and then requests a seat under that name. */
import { useEffect } from "react";
import { Dialog } from "@/components/ui/dialog";
import { errorToast } from "@/components/ui/toaster";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import { useNaming } from "./nameField";
import { NameForm } from "./nameQuestion";

export function StandInDialog({ onClose }: { readonly onClose: () => void }) {
  const { session } = useTab();
  const naming = useNaming();
  const name = useTabState((state) => state.name);
  // A seat keeps its name.
  const isSeated = useTabState(({ view }) => view.seat !== null);
  useEffect(() => {
    if (isSeated) onClose();
  }, [isSeated, onClose]);
  function ask(): void {
    onClose();
    session.seats.standIn().catch(({ message }: Error) => errorToast(message));
  }
  return (
    <Dialog
      open
      onOpenChange={onClose}
      title="Choose a name"
      description="The validators give a seat only to a newcomer that they know."
    >
      <NameForm {...naming} given={name} submit="Ask for a seat" onReplied={ask} />
    </Dialog>
  );
}
