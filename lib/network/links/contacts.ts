/**
 * Decides which addresses a headless peer calls for an introduction (introductions.ts): those that its operator gave, and
 * those that validators announced on earlier links. Calls do not wait for the server to fail, because a server that drops
 * packets takes many seconds to fail.
 */
import { doubled } from "@/lib/base/doubled";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { callAddress } from "./introductions";
import { type Connection, liveConnections, type PeerSet } from "./peerSet";
import type { AddressBook } from "./ports";
import { LINKS_WANTED } from "./topology";

/** A little less than two pulses. */
const PAUSE_MS = 900;
const PAUSE_MAX_MS = 30_000;
/** New calls in one pulse. An observer needs few links, and learns of the other peers over the first one. */
const CALLS_AT_ONCE = { seat: 16, observer: LINKS_WANTED };
/** The operator is told about a given address after this many failed calls in a row. */
const FAILURES_TOLD = 10;

interface Target {
  readonly address: string;
  /** The validator that announced the address; null if the operator gave it. */
  readonly key: PublicKey | null;
}

export function callContacts(set: PeerSet): void {
  const { tcp, contacts, deps } = set;
  if (tcp === null || set.isClosed) return;
  const live = liveConnections(set).filter(({ peerLink }) => peerLink.health === "well");
  const isObserver = deps.self.seatKey === null;
  if (isObserver && !deps.self.linksWithAll && live.length >= LINKS_WANTED) return;
  const targets = targetsOf(set, tcp.book);
  const addresses = new Set(targets.map(({ address }) => address));
  for (const address of contacts.keys()) if (!addresses.has(address)) contacts.delete(address);
  const lastMs = ({ address }: Target): number => contacts.get(address)?.last.sinceMs ?? -1;
  const due = targets.filter((target) => isDue(set, target, live)).sort((a, b) => lastMs(a) - lastMs(b));
  for (const target of due.slice(0, CALLS_AT_ONCE[isObserver ? "observer" : "seat"])) call(set, tcp.book, target);
}

/** Stores the addresses of linked validators. Each link counts once, so a faulty validator cannot keep the disk busy. */
export function rememberContacts(set: PeerSet): void {
  const { tcp, seats, addresses, remembered } = set;
  // Before the table starts, any peer can claim a seat.
  if (tcp === null || seats === null) return;
  const announced = new Map<PublicKey, readonly string[]>();
  for (const connection of liveConnections(set)) {
    const { seatKey, session } = connection.member;
    const theirs = addresses.get(session) ?? "";
    if (seatKey === null || theirs === "" || remembered.has(connection)) continue;
    remembered.add(connection);
    announced.set(seatKey, tcp.dialable(theirs));
  }
  if (announced.size > 0) tcp.book.remember(announced);
}

/** Each address once. The addresses of a validator that has lost its seat are not called. */
function targetsOf({ seats }: PeerSet, book: AddressBook): Target[] {
  const keys = new Map<string, PublicKey | null>();
  for (const [key, addresses] of book.remembered())
    if (seats?.has(key)) for (const address of addresses) keys.set(address, key);
  for (const address of book.given) keys.set(address, null);
  return Array.from(keys, ([address, key]) => ({ address, key }));
}

function isDue(set: PeerSet, { address, key }: Target, live: readonly Connection[]): boolean {
  const contact = set.contacts.get(address);
  const met = contact?.last.peer?.session;
  if (live.some(({ member }) => member.session === met || (key !== null && member.seatKey === key))) {
    if (contact !== undefined) contact.calls = 0;
    return false;
  }
  if (contact === undefined) return true;
  if (set.introductions.has(contact.last.transport)) return false;
  // A validator that restarts calls its peers itself, so a peer that has other links can afford to back off.
  const isUrgent = key === null || live.every(({ member }) => member.seatKey === null);
  const pauseMs = contact.last.isSelf ? PAUSE_MAX_MS : doubled(PAUSE_MS, PAUSE_MAX_MS, isUrgent ? 0 : contact.calls);
  return set.deps.world.nowMs() - contact.last.sinceMs >= pauseMs;
}

function call(set: PeerSet, book: AddressBook, { address, key }: Target): void {
  const before = set.contacts.get(address);
  const hasFailed = before !== undefined && before.last.peer === null && !before.last.isSelf;
  const failures = hasFailed ? before.failures + 1 : 0;
  if (key === null && failures === FAILURES_TOLD) book.unreached(address);
  const last = callAddress(set, address);
  if (last !== null) set.contacts.set(address, { last, calls: (before?.calls ?? 0) + 1, failures });
}
