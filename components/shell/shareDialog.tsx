"use client";
/** The invitation to a table: a QR code, links, and the code to read aloud. */
import { useMemo, useState } from "react";
import { useChainPage, useSightUrl } from "@/components/chain/chainAddress";
import { titleOf } from "@/components/inspect/details";
import { cn } from "@/components/ui/cn";
import { CopyButton } from "@/components/ui/copyButton";
import { Dialog } from "@/components/ui/dialog";
import { later } from "@/components/ui/later";
import { Loading } from "@/components/ui/loading";
import { identityOf, inviteUrl } from "@/lib/page/state/joining/invite";
import { halves } from "@/lib/page/state/joining/roomCode";
import { useTab, useTabState, useView } from "@/lib/page/state/useTab";
import { useSelection, useViewId } from "./address";
import { Guarded } from "./errorBoundary";
import { useIsLocal, useOrigins } from "./origins";
import { PublicAddressField } from "./publicAddressField";
import { useShell } from "./shellState";
import { VIEWS } from "./views";

/** The QR encoder is loaded when it is needed. */
const QrCode = later(
  () => import("@/components/lobby/qrCode").then((it) => it.QrCode),
  <Loading what="the QR code" className="h-full" />,
);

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
  const origins = useOrigins();
  const isLocal = useIsLocal();
  const [picked, choose] = useState<string>();
  const chosen = origins?.find((origin) => origin === picked) ?? origins?.[0] ?? window.location.origin;
  return (
    <div className="flex flex-col gap-4">
      <div className={cn("mx-auto aspect-square w-full max-w-[clamp(12rem,42dvh,24rem)]", isLarge && "lg:max-w-none")}>
        <Guarded what="QR code for a phone">
          <QrCode text={inviteUrl(chosen, roomCode, identity)} />
        </Guarded>
      </div>
      <p className={cn("text-center font-mono font-semibold text-2xl tracking-widest", isLarge && "lg:text-5xl")}>
        {halves(roomCode)}
      </p>
      {isLocal && (
        <div className="flex flex-wrap items-center justify-center gap-x-3 gap-y-1">
          {origins !== null && <Reach origins={origins} chosen={chosen} onChoose={choose} />}
          <PublicAddressField />
        </div>
      )}
      <div className="grid grid-cols-2 gap-2">
        <CopyButton text={inviteUrl(chosen, roomCode, identity)} label="Copy the link">
          Copy link
        </CopyButton>
        <CopyButton text={inviteUrl(chosen, roomCode, identity, "watch")} label="Copy a link to watch">
          Link to watch
        </CopyButton>
      </div>
    </div>
  );
}

/** Leads others to what this page shows, once there is something to be led to. */
function SightLink() {
  const url = useSightUrl();
  const [viewId] = useViewId();
  const [page] = useChainPage();
  const [selection] = useSelection();
  const what = useView((view) => {
    if (view.table === null) return null;
    const opened = viewId === "chain" && page?.type === "block" ? `Block #${page.height}` : null;
    const selected = selection === null ? opened : titleOf(selection, view);
    return [VIEWS.find(({ id }) => id === viewId)?.label, selected].filter((it) => it != null).join(", ");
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

interface ReachProps {
  readonly origins: readonly string[];
  readonly chosen: string;
  readonly onChoose: (origin: string) => void;
}

/** Shown if this page was opened at an address that only works on this device, such as localhost. */
const Reach = ({ origins, chosen, onChoose }: ReachProps) =>
  origins.length === 0 ? (
    <p className="text-balance text-center text-muted text-sm">
      The link works only on this device, because the server accepts only local connections.
    </p>
  ) : origins.length === 1 ? (
    <p className="text-center text-muted text-sm">
      Other devices open <span className="font-mono text-ink wrap-anywhere">{chosen}</span>
    </p>
  ) : (
    <label className="flex flex-wrap items-center justify-center gap-2 text-muted text-sm">
      Other devices open
      <select
        value={chosen}
        onChange={({ target }) => onChoose(target.value)}
        className="touchable h-8 rounded-md border border-line bg-raised px-1.5 font-mono text-ink"
      >
        {origins.map((origin) => (
          <option key={origin}>{origin}</option>
        ))}
      </select>
    </label>
  );
