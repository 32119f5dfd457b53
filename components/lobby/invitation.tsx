"use client";
/** The invitation to a table: a QR code, links, and the code to read aloud. */
import { useState } from "react";
import { useIsLocal, useOrigins } from "@/components/navigation/origins";
import { cn } from "@/components/ui/cn";
import { CopyButton } from "@/components/ui/copyButton";
import { Guarded } from "@/components/ui/errorBoundary";
import { later } from "@/components/ui/later";
import { Loading } from "@/components/ui/loading";
import { inviteUrl } from "@/lib/page/state/joining/invite";
import { halves } from "@/lib/page/state/joining/roomCode";
import { PublicAddressField } from "./publicAddressField";

/** The QR encoder is loaded when it is needed. */
const QrCode = later(
  () => import("./qrCode").then((it) => it.QrCode),
  <Loading what="the QR code" className="h-full" />,
);

interface InvitationProps {
  readonly roomCode: string;
  /** What the link has after `#`; null in the lobby. */
  readonly identity: string | null;
  /** For a projector, where the back row scans the code. */
  readonly isLarge?: boolean;
}

export function InvitationTo({ roomCode, identity, isLarge = false }: InvitationProps) {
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
