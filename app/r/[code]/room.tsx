"use client";
/**
 * The page of a table: opens its state once and provides it to the views. This module is small, so that it runs early;
 * the validator's code is loaded first, so joining does not wait for the views.
 */

import dynamic from "next/dynamic";
import { useEffect, useState } from "react";
import { OriginsProvider } from "@/components/navigation/origins";
import { DamagedLink } from "@/components/room/damagedLink";
import type { Names } from "@/components/room/namesAtLastSeat";
import { Skeleton } from "@/components/ui/skeleton";
import { identityIn } from "@/lib/base/pasted";
import { replaceAddress } from "@/lib/page/state/browser/address";
import { quarterHost } from "@/lib/page/state/four/quarter";
import { validateIdentity } from "@/lib/page/state/joining/invite";
import { startEarly } from "@/lib/page/state/joining/validatorWorker";
import type { Tab } from "@/lib/page/state/tab";
import { useAsync } from "@/lib/page/state/useAsync";
import { nextTask } from "@/lib/trace/nextTask";

const isBrowser = typeof window !== "undefined";
const loadShell = () => import("./joining").then(({ loadViews }) => loadViews());
/** All three start loading before hydration, and only in the browser. */
if (isBrowser) startEarly();
const validator = isBrowser ? import("./joining") : null;
if (isBrowser) void loadShell();
const guest = quarterHost() === null ? null : import("@/components/four/state/guest");
const lastSeat =
  isBrowser && matchMedia("(pointer: coarse)").matches ? import("@/components/room/namesAtLastSeat") : null;

const Table = dynamic(() => loadShell().then((loaded) => loaded.Table), { ssr: false, loading: () => <Opening /> });
const LastSeat = dynamic(() => import("@/components/room/lastSeat").then((loaded) => loaded.LastSeat), {
  loading: () => <Opening />,
});

export interface RoomProps {
  readonly code: string;
  /**
   * The addresses at which other devices reach this page; null: the address it was opened at. See
   * lib/server/reach.
   */
  readonly origins: readonly string[] | null;
}

export function Room({ code, origins }: RoomProps) {
  const [error, forget] = useLinkError();
  const [names, onReplied] = useNameQuestion(code);
  const tab = useOpenTab(code, error === undefined && names === null);
  if (typeof error === "string") return <DamagedLink error={error} onGoOn={forget} />;
  if (names) return <LastSeat {...names} onReplied={onReplied} />;
  if (tab === null) return <Opening />;
  return (
    <OriginsProvider value={origins}>
      <Table tab={tab} />
    </OriginsProvider>
  );
}

/**
 * The fault of the network id in this page's address: undefined if there is none, null until it is known; and a
 * function that removes the id. The tab does not join meanwhile, because the id keeps the server from substituting
 * another table.
 */
function useLinkError(): readonly [string | undefined | null, () => void] {
  const [error, setError] = useState<string | undefined | null>(null);
  useEffect(() => setError(validateIdentity(identityIn(window.location.hash.slice(1)))), []);
  const forget = () => {
    const { pathname, search } = window.location;
    replaceAddress(window.history, `${pathname}${search}`);
    setError(undefined);
  };
  return [error, forget];
}

/** The question before joining: null if there is none, undefined until that is known; and a function that ends it. */
function useNameQuestion(code: string): readonly [Names | null | undefined, () => void] {
  const [names, setNames] = useState<Names | null | undefined>(lastSeat === null ? null : undefined);
  useEffect(() => {
    lastSeat?.then(({ namesAtLastSeat }) => namesAtLastSeat(window, code)).then(setNames, () => setNames(null));
  }, [code]);
  return [names, () => setNames(null)];
}

/**
 * @param isAsked false while the table must not be opened
 * @throws the error that kept it from opening, for the page's error boundary
 */
function useOpenTab(code: string, isAsked: boolean): Tab | null {
  const [tab, setTab] = useState<Tab | null>(null);
  const [error, setError] = useState<{ readonly reason: unknown } | null>(null);
  useAsync(
    async ({ signal, onEnd }) => {
      if (!isAsked || validator === null) return;
      const [{ openTable }, inQuarter] = await Promise.all([validator, guest]);
      // Gives the browser a pause between running the loaded code and opening, which generates keys.
      await nextTask();
      if (signal.aborted) return;
      const alone = openTable(window, code);
      const opened = inQuarter?.asGuest(window, alone) ?? alone;
      setTab(opened);
      onEnd(() => opened.close());
      onEnd(() => setTab(null));
    },
    [code, isAsked],
    (reason) => setError({ reason }),
  );
  if (error !== null) throw error.reason;
  return tab;
}

/** The empty layout while the table opens. It uses a system font, whose text needs no download. */
const Opening = () => (
  <div className="flex min-h-dvh flex-col font-[system-ui]" role="status" aria-label="Opening the table">
    <div className="flex h-12 items-center gap-3 border-line border-b px-4">
      <Skeleton className="h-5 w-40" />
    </div>
    <div className="flex flex-1 items-center justify-center p-8">
      <p className="flex aspect-square w-full max-w-[clamp(10rem,100dvh_-_7rem,28rem)] items-center justify-center rounded-full bg-ink/6 text-muted">
        Loading the table …
      </p>
    </div>
  </div>
);
