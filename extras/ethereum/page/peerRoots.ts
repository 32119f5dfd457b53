/**
 * Tells the linked tabs this tab's newest Ethereum block, and compares their reports with this tab's own blocks. A report
 * proves nothing: it is only displayed, and never changes the chain. Only for tables without state certificates, whose
 * tabs have every block.
 */
import type { StoreApi } from "zustand/vanilla";
import type { EthereumHead } from "@/extras/ethereum/host/messages";
import { remember } from "@/lib/base/recent";
import type { PageMessages, Received } from "@/lib/network/links/pageMessages";
import { ROOM_SESSIONS_MAX, type SessionId } from "@/lib/network/signaling/fields";
import type { Timers } from "@/lib/page/state/browser/timers";
import { shared } from "@/lib/page/state/display/sharing";
import type { PageSession } from "@/lib/page/state/pageSession";
import type { Session } from "@/lib/validator/session/session";
import type { TabState } from "@/lib/validator/session/state";
import type { EthereumPeer, EthereumState } from "./node";
import type { WorkerRun } from "./workerRun";

export interface RootsDeps extends Pick<WorkerRun, "headsAt"> {
  readonly session: Pick<Session, "store"> & Pick<PageSession, "roots">;
  readonly store: StoreApi<EthereumState>;
  readonly after: Timers["after"];
}

type Report = Omit<EthereumHead, "tableHeight">;

/** Reports are sent and compared in turns. A link carries eight signals a second, and dialling needs some of them. */
const TURN_MS = 1_000;
/** Each report is signed and verified, so turns are longer at a large table. */
const TURN_MS_PER_PEER = 100;
/** An unchanged report is repeated after this many turns, because a message may be lost. */
const REPEAT_TURNS = 15;

/** Returns a function that stops the exchange. */
export function exchangeRoots({ session, store, headsAt, after }: RootsDeps): () => void {
  const reports = new Map<string, Report>();
  /** The hash of the block that each peer has been told of. */
  const told = new Map<string, string>();
  let channel: PageMessages | null = null;
  let stopListening: (() => void) | undefined;
  let turns = 0;
  let isComparing = false;

  function receive({ from, query }: Received): void {
    const report = parseReport(query ?? "");
    if (report === null) return;
    // The peer's node may have started after this tab's last report.
    if (!reports.has(from)) told.delete(from);
    remember(reports, from, report, ROOM_SESSIONS_MAX);
  }

  function emit(peers: TabState["view"]["peers"], head: EthereumHead): void {
    if (++turns % REPEAT_TURNS === 0) told.clear();
    for (const { session: peer } of peers) {
      if (told.get(peer) !== head.hash) channel?.send(peer as SessionId, formatReport(head));
      told.set(peer, head.hash);
    }
  }

  async function compare(state: TabState): Promise<void> {
    const heard = state.view.peers.flatMap(({ session: peer, seat }) => {
      const report = reports.get(peer);
      return report === undefined ? [] : [{ peer, seat, report }];
    });
    isComparing = true;
    const own = await headsAt([...new Set(heard.map(({ report }) => report.number))]);
    isComparing = false;
    const peers = heard.map(({ peer, seat, report }) => ({
      session: peer,
      name: nameOf(state, seat, peer),
      seat,
      number: report.number,
      stateRoot: report.stateRoot,
      verdict: verdictOf(report, own ?? []),
    }));
    const before = store.getState().peers;
    const next = shared(before, peers);
    if (next !== before) store.setState({ peers: next });
  }

  function turn(): () => void {
    if (store.getState().hasCertificates) {
      if (store.getState().peers.length > 0) store.setState({ peers: [] });
      return () => {};
    }
    // A tab that rejoins has a new session, and new links.
    const current = session.roots?.() ?? null;
    if (current !== channel) {
      stopListening?.();
      told.clear();
      channel = current;
      stopListening = current?.on(receive);
    }
    const state = session.store.getState();
    const { head } = store.getState();
    if (head !== null) emit(state.view.peers, head);
    if (!isComparing) void compare(state);
    return after(Math.max(TURN_MS, TURN_MS_PER_PEER * state.view.peers.length), () => {
      cancel = turn();
    });
  }

  let cancel = turn();
  return () => {
    cancel();
    stopListening?.();
  };
}

const formatReport = ({ number, hash, stateRoot }: Report): string =>
  `${number}.${hash.slice(2)}.${stateRoot.slice(2)}`;

function parseReport(text: string): Report | null {
  const [, number, hash, stateRoot] = /^(\d{1,15})\.([0-9a-f]{64})\.([0-9a-f]{64})$/.exec(text) ?? [];
  return number === undefined ? null : { number: Number(number), hash: `0x${hash}`, stateRoot: `0x${stateRoot}` };
}

function verdictOf(report: Report, own: readonly EthereumHead[]): EthereumPeer["verdict"] {
  const block = own.find(({ number }) => number === report.number);
  if (block === undefined) return "ahead";
  return block.hash === report.hash && block.stateRoot === report.stateRoot ? "equal" : "different";
}

const nameOf = ({ members, view }: TabState, seat: number | null, session: string): string =>
  (seat === null ? members.find((member) => member.session === session) : view.table?.validators[seat])?.name ?? "";
