"use client";
import type { FormEvent } from "react";
/** The invitation to a table: a QR code, links, and the code to read aloud. */
import { useState } from "react";
import { useIsLocal, useOrigins } from "@/components/navigation/origins";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { CopyButton } from "@/components/ui/copyButton";
import { Guarded } from "@/components/ui/errorBoundary";
import { Field, Input } from "@/components/ui/field";
import { later } from "@/components/ui/later";
import { Loading } from "@/components/ui/loading";
import { Popover } from "@/components/ui/popover";
import { inviteUrl } from "@/lib/page/state/joining/invite";
import { readPublicAddress, setPublicAddress, usePublicAddress } from "@/lib/page/state/joining/publicAddress";
import { halves } from "@/lib/page/state/joining/roomCode";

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
        <CopyButton text={inviteUrl(chosen, roomCode, identity)} label="Copy link">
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

/** Lets a host who has opened `localhost` put a tunnel's address into the invitation. */
function PublicAddressField() {
  const given = usePublicAddress();
  const [isOpen, setOpen] = useState(false);
  return (
    <Popover
      label="Public address"
      align="center"
      side="top"
      className="w-80"
      open={isOpen}
      onOpenChange={setOpen}
      trigger={
        <button type="button" className="touchable text-muted text-sm underline underline-offset-2 hover:text-ink">
          {given === null ? "Use a tunnel" : "Change"}
        </button>
      }
    >
      <AddressForm given={given} onDone={() => setOpen(false)} />
    </Popover>
  );
}

function AddressForm({ given, onDone }: { readonly given: string | null; readonly onDone: () => void }) {
  const [typed, setTyped] = useState(given ?? "");
  const [error, setError] = useState<string>();

  function save(event: FormEvent): void {
    event.preventDefault();
    const read = readPublicAddress(typed);
    if (!read.ok) return setError(read.error);
    setPublicAddress(read.value);
    onDone();
  }

  const hint = given === null ? "Links and the QR code will use it." : "Leave it empty to use this network again.";
  return (
    <form onSubmit={save} noValidate className="flex flex-col gap-2">
      <Field label="The tunnel's address" hint={hint} error={error}>
        {(aria) => (
          <div className="flex gap-2">
            <Input
              {...aria}
              inputMode="url"
              placeholder="https://…"
              value={typed}
              onChange={({ target }) => {
                setTyped(target.value);
                setError(undefined);
              }}
            />
            <Button type="submit">Save</Button>
          </div>
        )}
      </Field>
      {/* Opens in a new tab, so that this one keeps its seat. */}
      <a
        href="/docs/sequencer/share"
        target="_blank"
        rel="noreferrer"
        className="text-muted text-sm underline underline-offset-2"
      >
        How to invite people on other networks
      </a>
    </form>
  );
}
