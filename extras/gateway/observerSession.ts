/** One session of a table's observer: a headless session without a seat, as much of it as a gateway uses. */

import { type HeadlessEvent, report } from "@/extras/headless/events";
import { exportForks } from "@/extras/headless/forkFile";
import { type HeadlessOptions, openHeadless } from "@/extras/headless/headless";
import { ok, type Result } from "@/lib/base/result";
import { hasSeatOf } from "@/lib/network/signaling/listedTable";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { TableLink } from "@/lib/validator/port/execution";
import type { SessionApi } from "@/lib/validator/session/api";
import type { NodeClient } from "@/lib/validator/session/node";
import type { Session } from "@/lib/validator/session/session";
import { tableLinkOf } from "@/lib/validator/session/tableLink";

export interface SessionLink extends TableLink {
  /** The ID by which peers know this node; null while it has no session. */
  session(): string | null;
}

export const sessionLinkOf = (session: Session): SessionLink => ({
  ...tableLinkOf(session),
  session: () => session.store.getState().self?.session ?? null,
});

export interface ObserverSession extends Pick<SessionApi, "status" | "view" | "on">, Pick<NodeClient, "ask"> {
  /** For the executor of the Ethereum chain. */
  readonly link: Omit<SessionLink, "bind" | "bridgeKey" | "submit" | "report">;
  /** Opens the store and joins the room. */
  start(): void;
  isDurable(): boolean;
  /** P42: true while the validators refuse to link with this node. */
  isTurnedAway(): boolean;
  /** P25: true while the room does not have the network that this node asks for. */
  isInWrongRoom(): boolean;
  /** Calls `run` whenever a validator of the known set refuses to link. Returns how to stop. */
  onRefusal(run: () => void): () => void;
  /** Whether a validator is in the room or linked; null until the session has joined the room. */
  hasSeat(): boolean | null;
  close(): Promise<void>;
}

/** Neither is called after `close`. */
export interface SessionHandlers {
  readonly onEvent: (event: HeadlessEvent) => void;
  /** Its validator has started. */
  readonly onGenesis: (signedGenesis: SignedGenesis) => void;
}

export type SessionOptions = Pick<
  HeadlessOptions,
  | "roomCode"
  | "networkId"
  | "checkpoint"
  | "origin"
  | "folder"
  | "fetch"
  | "addresses"
  | "identity"
  | "wrapStore"
  | "awaitSpace"
  | "delay"
> & {
  /** P42: the Unix time of the last refusal that the archive has stored, because the observer's own store keeps none. */
  readonly refusedMs?: (networkId: NetworkId) => number | undefined;
};

/** Resolves to a sentence where the session can't be opened. */
export async function openObserverSession(
  { refusedMs, ...options }: SessionOptions,
  { onEvent, onGenesis }: SessionHandlers,
): Promise<Result<ObserverSession, string>> {
  const warn = (code: string, detail: string): void => onEvent({ event: "warning", code, detail });
  const opened = await openHeadless({
    ...options,
    warn,
    name: "gateway",
    watch: true,
    allowsBackup: true,
    inOrder: true,
    linksWithAll: true,
  });
  if (!opened.ok) return opened;
  const { session, api, close } = opened.value;
  let isOpen = true;
  const emit = (event: HeadlessEvent): void => (isOpen ? onEvent(event) : undefined);
  exportForks(session, options.folder, warn);
  report(session, emit);
  session.store.subscribe(({ record }, before) => {
    if (!isOpen || record === null || before.record !== null) return;
    const atMs = refusedMs?.(networkIdOf(record.genesis));
    if (atMs !== undefined) session.node().post({ type: "turnedAway", atMs });
    onGenesis(record);
  });
  return ok({
    status: api.status,
    view: api.view,
    on: api.on,
    link: sessionLinkOf(session),
    ask: async (question) => session.node().ask(question),
    start: () => void session.start().catch((error) => emit({ event: "failed", code: "crash", detail: String(error) })),
    isDurable: () => session.store.getState().self?.durable !== false,
    isTurnedAway: () => session.store.getState().unlisted !== null,
    isInWrongRoom: () => session.store.getState().trouble?.code === "wrong-network",
    onRefusal: (run) =>
      session.store.subscribe(({ refusalCount }, before) => (refusalCount > before.refusalCount ? run() : undefined)),
    hasSeat() {
      const { room, members, networkId, view } = session.store.getState();
      if (view.peers.some(({ seat }) => seat !== null)) return true;
      return room === null ? null : hasSeatOf(members, networkId);
    },
    close() {
      isOpen = false;
      return close();
    },
  });
}
