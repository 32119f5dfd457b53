"use client";
/** The invitation to this page's table, and the dialog that shares it. */
import { useMemo } from "react";
import { titleOf } from "@/components/inspect/title";
import { InvitationTo } from "@/components/lobby/invitation";
import { useSelection, useViewId } from "@/components/navigation/address";
import { useChainPage, useSightUrl } from "@/components/navigation/chainAddress";
import { useShell } from "@/components/navigation/shellState";
import { CopyButton } from "@/components/ui/copyButton";
import { Dialog } from "@/components/ui/dialog";
import { identityOf } from "@/lib/page/state/joining/invite";
import { useTab, useTabState, useView } from "@/lib/page/state/useTab";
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
      <SightLink />
    </Dialog>
  );
}

/** @param isLarge for a projector, where the back row scans the code */
export function Invitation({ isLarge = false }: { readonly isLarge?: boolean }) {
  const { roomCode, session } = useTab();
  const networkId = useTabState((state) => state.networkId);
  // The link stays as it is while it is displayed, though blocks come.
  const identity = useMemo(() => identityOf({ ...session.store.getState(), networkId }), [networkId, session]);
  return <InvitationTo roomCode={roomCode} identity={identity} isLarge={isLarge} />;
}

/** Leads others to what this page shows, once there is something to be led to. */
function SightLink() {
  const url = useSightUrl();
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
      <CopyButton text={url} label="Copy a link to what you see">
        Copy link
      </CopyButton>
    </div>
  );
}
