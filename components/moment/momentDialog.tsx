"use client";
/**
 * Shares the moment at which it was opened: a link, which is made at once, and a file. Used at a table, in the sandbox
 * and on the start page.
 */
import { Download, LoaderCircle, LockKeyhole, Send } from "lucide-react";
import { useEffect, useRef, useState } from "react";
import { useOrigins } from "@/components/navigation/origins";
import { Button } from "@/components/ui/button";
import { CopyButton } from "@/components/ui/copyButton";
import { Dialog } from "@/components/ui/dialog";
import type { Result } from "@/lib/base/result";
import { type Moment, momentOf } from "@/lib/page/state/actions/moment";
import { type MomentError, type MomentLink, momentPlatform, shareMoment } from "@/lib/page/state/actions/momentLink";
import { quarterHost } from "@/lib/page/state/four/quarter";
import { useTab } from "@/lib/page/state/useTab";

export const MomentDialog = ({ onClose }: { readonly onClose: () => void }) => (
  <Dialog
    open
    onOpenChange={(isOpen) => !isOpen && onClose()}
    title="Share this moment"
    description="Shares your current view and the events before it, usually of 20 seconds. Anyone with the link can replay the moment, step through it and inspect every event."
    className="sm:max-w-md"
  >
    <Sharing />
  </Dialog>
);

function Sharing() {
  const tab = useTab();
  const [moment] = useState(() => {
    const narrator = tab.roundStepper.store.getState().held?.isLed ? quarterHost()?.narrator() : undefined;
    return momentOf(tab, window.location.search, narrator?.history);
  });
  const [shared, setShared] = useState<Result<MomentLink, MomentError> | null>(null);
  const [tries, setTries] = useState(0);
  const tried = useRef(-1);
  useEffect(() => {
    if (tried.current === tries) return;
    tried.current = tries;
    setShared(null);
    void shareMoment(momentPlatform(window), moment).then(setShared);
  }, [moment, tries]);
  return (
    <div className="flex flex-col gap-4">
      <p>{`Opens ${moment.what}.`}</p>
      <div role="status" className="flex min-h-24 flex-col justify-center gap-3">
        {shared === null ? (
          <p className="flex items-center gap-2 text-muted">
            <LoaderCircle className="size-4" aria-hidden /> Encrypting …
          </p>
        ) : shared.ok ? (
          <Link link={shared.value} />
        ) : (
          <Refused error={shared.error} onRetry={() => setTries(tries + 1)} />
        )}
      </div>
      <SaveButton moment={moment} />
    </div>
  );
}

function Link({ link: { path, untilMs } }: { readonly link: MomentLink }) {
  const origins = useOrigins();
  // A page opened as localhost links to an address at which other devices reach it.
  const url = `${origins?.[0] ?? window.location.origin}${path}`;
  const canSend = "share" in navigator;
  return (
    <>
      <input
        readOnly
        aria-label="Link to this moment"
        value={url}
        onFocus={({ target }) => target.select()}
        className="touchable h-9 w-full rounded-md border border-edge/70 bg-page px-3 font-mono text-sm"
      />
      <div className="flex gap-2">
        <CopyButton text={url} label="Copy link to this moment" variant="primary" className="flex-1">
          Copy link
        </CopyButton>
        {canSend && (
          <Button
            onClick={() =>
              void navigator.share({ title: "A shared moment from Roundtable", url }).catch(() => undefined)
            }
          >
            <Send /> Send
          </Button>
        )}
      </div>
      <p className="flex gap-2 text-muted text-sm">
        <LockKeyhole className="mt-0.5 size-4 shrink-0" aria-hidden />
        {`Encrypted in this browser; the key is in the link. The server cannot read it, and keeps it until ${dateOf(untilMs)}.`}
      </p>
    </>
  );
}

const dateOf = (ms: number): string => new Intl.DateTimeFormat(undefined, { dateStyle: "long" }).format(ms);

const Refused = ({ error, onRetry }: { readonly error: MomentError; readonly onRetry: () => void }) => (
  <>
    <p>
      <b className="font-semibold">{error.title}.</b> <span className="text-muted">{error.text}</span>
    </p>
    <p className="wrap-anywhere font-mono text-faint text-xs">{`${error.code}: ${error.detail}`}</p>
    <Button className="self-start" onClick={onRetry}>
      Try again
    </Button>
  </>
);

function SaveButton({ moment }: { readonly moment: Moment }) {
  const { roomCode } = useTab();
  async function save(): Promise<void> {
    const text = await moment.read();
    if (text === null) return;
    const url = URL.createObjectURL(new Blob([text], { type: "application/x-ndjson" }));
    const link = document.createElement("a");
    link.href = url;
    link.download = `roundtable-${roomCode}-moment.ndjson`;
    link.click();
    URL.revokeObjectURL(url);
  }
  return (
    <Button variant="ghost" className="self-start" onClick={() => void save()}>
      <Download /> Save as a file
    </Button>
  );
}
