"use client";
import { titleOf } from "@/components/inspect/title";
import { Invitation } from "@/components/lobby/lobby";
import { useSelection, useViewId } from "@/components/navigation/address";
import { useChainPage, useSharedViewUrl } from "@/components/navigation/chainAddress";
import { useShell } from "@/components/navigation/shellState";
import { CopyButton } from "@/components/ui/copyButton";
import { Dialog } from "@/components/ui/dialog";
import { useTabState, useView } from "@/lib/page/state/useTab";
import { useViews } from "./views";

export function ShareDialog() {
  const { dialog, open } = useShell();
  const isOpen = useTabState(({ view, room }) => view.table === null && room?.byInvitation !== true);
  return (
    <Dialog
      open={dialog === "share"}
      onOpenChange={(isShown) => open(isShown ? "share" : null)}
      title="Share this table"
      description={
        isOpen
          ? "Anyone with the link can take a free seat or watch."
          : "The link opens this table. A new visitor gets no seat without approval."
      }
      className="sm:max-w-md"
    >
      <Invitation />
      <SharedViewLink />
    </Dialog>
  );
}

/** Leads others to what this page shows, once there is something to be led to. */
function SharedViewLink() {
  const url = useSharedViewUrl();
  const [viewId] = useViewId();
  const views = useViews();
  const [page] = useChainPage();
  const [selection] = useSelection();
  const what = useView((view) => {
    if (view.table === null) return null;
    const opened = viewId === "chain" && page?.type === "block" ? `Block #${page.height}` : null;
    const selected = selection === null ? opened : titleOf(selection, view);
    return [views.find(({ id }) => id === viewId)?.label, selected].filter((it) => it != null).join(", ");
  });
  if (what === null) return null;
  return (
    <div className="mt-5 flex items-center justify-between gap-4 border-line border-t pt-4">
      <p className="min-w-0">
        <b className="font-semibold">What you see</b>
        <span className="block truncate text-muted text-sm">{what}</span>
      </p>
      <CopyButton text={url} label="Copy link to what you see">
        Copy link
      </CopyButton>
    </div>
  );
}
