/**
 * The signaling client of one session: joins a room, announces the session's presence, and exchanges dial messages through
 * the server, or directly with other tabs of this browser. While in a room it reconnects by itself, and it verifies
 * everything that it emits (P25, P26). Keys, dialling and the decision about a draft are the caller's.
 *
 * Sign a presence again only when it changes, or when a `problem` about `join` asks for it: public/stream.js sends the
 * keep-alives every 15 s, also while the tab is hidden.
 */
import { present } from "@/lib/base/assert";
import { createListeners } from "@/lib/base/listeners";
import type { Result } from "@/lib/base/result";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { DialMessage } from "./dialMessage";
import { sayMistake } from "./isolate";
import type { Join, SignedAcknowledgement } from "./messages";
import type { Presence } from "./presence";
import type { Problem } from "./problem";
import type { Joined, SignalingEvent } from "./signalingEvents";
import type { VisitDeps } from "./signalingState";
import { createVisit, type Visit } from "./signalingVisit";

export type SignedGenesis = NonNullable<Join["record"]>;

export interface SignalingClient {
  /**
   * Enters the room that the presence names. After a `retryable` problem, joining is repeated in the background until
   * it ends in a `joined` event or {@link SignalingClient.leave} is called; tabs of this browser see the session
   * meanwhile. Any other problem is final for this presence; `join` may be called again with a newer one.
   * @param isByCode whether the caller lacks a network ID. The server then refuses a room that may be a stranger's.
   */
  join(presence: Presence, isByCode?: boolean): Promise<Result<Joined, Problem>>;
  /** Announces a changed presence: same session and room, greater `seq`. */
  refresh(presence: Presence): void;
  /** Leaves the room. Synchronous and safe in `pagehide`; `join` may follow. */
  leave(): void;
  /**
   * Sends directly to a tab of this browser, else through the server, in order. Dropped if not sent within RESPONSE_MS.
   */
  send(dialMessage: DialMessage): void;
  /** Consents to a draft. The promise that this implies must have been stored before (P25). */
  acknowledge(acknowledgement: SignedAcknowledgement): void;
  /**
   * Sets the network that this session belongs to. Its record is sent now and with every later join, so that a server
   * that has forgotten the room gets it back (P25).
   */
  announceGenesis(record: SignedGenesis): void;
  /**
   * Reports the signing keys of the seats that this one has links with; to be called whenever they change, until the
   * table has started. After a call before `join`, the server waits for this seat's links before it drafts (links.ts).
   */
  reportLinks(seats: readonly PublicKey[]): void;
  /**
   * Asks to start with the seats taken so far, after `join`.
   * @param starter the secret from `POST /api/rooms`, if known
   */
  start(starter: string | null): Promise<Result<void, Problem>>;
  /** Admits a joiner to a table by invitation, after `join`. */
  admit(starter: string, seatKey: PublicKey): Promise<Result<void, Problem>>;
  /** The path at which this session reaches the server's relay; null while it is not in the room. */
  relayPath(): string | null;
  /** Opens the event stream again, without losing events. Unless `isCertain`, a stream that has been heard lately may be kept. */
  renewStream(isCertain: boolean): void;
  /** Returns how to unsubscribe. */
  on(handler: (event: SignalingEvent) => void): () => void;
  /** Leaves the room and removes all handlers. */
  close(): void;
}

export function createSignalingClient(deps: VisitDeps): SignalingClient {
  const listeners = createListeners<SignalingEvent>(sayMistake);
  let visit: Visit | null = null;
  let signedGenesis: SignedGenesis | undefined;
  let links: readonly PublicKey[] | null = null;
  const leave = (): void => {
    visit?.leave();
    visit = null;
  };
  return {
    join(presence, isByCode = false) {
      if (visit !== null && !visit.isOf(presence)) leave();
      visit ??= createVisit(deps, presence, { record: signedGenesis, links, isByCode }, listeners.emit);
      return visit.join(presence);
    },
    refresh: (presence) => visit?.refresh(presence),
    leave,
    send: (dialMessage) => visit?.send(dialMessage),
    acknowledge: (acknowledgement) => visit?.acknowledge(acknowledgement),
    announceGenesis(record) {
      signedGenesis = record;
      visit?.announceGenesis(record);
    },
    reportLinks(seats) {
      links = seats;
      visit?.reportLinks(seats);
    },
    start: (starter) => present(visit, "a room to start").start(starter),
    admit: (starter, seatKey) => present(visit, "a room to admit to").admit(starter, seatKey),
    relayPath: () => visit?.relayPath() ?? null,
    renewStream: (isCertain) => visit?.renewStream(isCertain),
    on: listeners.add,
    close() {
      listeners.clear();
      leave();
    },
  };
}
