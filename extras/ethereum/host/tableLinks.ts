/** Connects one executor to all validators that share it: those of a page, of a process or of a devnet. */
import type { Hex } from "ox/Hex";
import type { Bytes } from "@/lib/base/bytes";
import type { StateBinding } from "@/lib/protocol/chain/stateBinding";
import {
  type ExecutionProgress,
  isSameProgress,
  progressOf,
  type TableFacts,
  type TableLink,
} from "@/lib/validator/port/execution";
import { PEER_MESSAGES_PER_RECEIPT, type ToWorker } from "./messages";

interface Attached {
  readonly link: TableLink;
  readonly stops: (() => void)[];
  facts: TableFacts | null;
  binding: StateBinding | null;
  isBinding: boolean;
}

interface Links {
  readonly emit: (message: ToWorker) => void;
  /** By a prefix for the names of their peers. A response must leave by the link on which its request came. */
  readonly attached: Map<string, Attached>;
  /** Null until the worker takes messages. */
  address: Hex | null;
  /** The keys of the bindings that the worker has. */
  bound: string;
  progress: ExecutionProgress | null;
  /** The weights of the peers' messages that the worker has not confirmed, oldest first, and their sum. */
  readonly unread: { readonly weights: number[]; sum: number };
}

/** The messages for a worker that gets no CPU time must not fill the memory. Each counts a fixed part too. */
const UNREAD_BYTES = { max: 32 * 1024 * 1024, fixed: 1_024 };

export function createTableLinks(emit: Links["emit"]) {
  const links: Links = {
    emit,
    attached: new Map(),
    address: null,
    bound: "",
    progress: null,
    unread: { weights: [], sum: 0 },
  };
  let count = 0;
  return {
    attach: (link: TableLink) => attach(links, `${count++}/`, link),
    seats: () =>
      [...links.attached.values()].map(({ link, facts }) => ({ link, signingKey: facts?.signingKey ?? null })),
    start(address: Hex): void {
      links.address = address;
      update(links);
    },
    taken(): void {
      for (const weight of links.unread.weights.splice(0, PEER_MESSAGES_PER_RECEIPT)) links.unread.sum -= weight;
    },
    send(peers: readonly string[], bytes: Bytes): void {
      for (const [prefix, { link }] of links.attached) {
        const own = peers.filter((peer) => peer.startsWith(prefix)).map((peer) => peer.slice(prefix.length));
        if (own.length > 0) link.send(own, bytes);
      }
    },
    report(progress: ExecutionProgress): void {
      if (isSameProgress(progress, links.progress)) return;
      links.progress = progressOf(progress);
      for (const { link } of links.attached.values()) link.report(links.progress);
    },
    close(): void {
      links.address = null;
      for (const prefix of [...links.attached.keys()]) detach(links, prefix);
    },
  };
}

function attach(links: Links, prefix: string, link: TableLink): () => void {
  const attached: Attached = { link, stops: [], facts: null, binding: null, isBinding: false };
  links.attached.set(prefix, attached);
  attached.stops.push(
    link.onMessage((peer, bytes) => pass(links, prefix + peer, bytes)),
    link.onFacts((facts) => {
      attached.facts = facts;
      update(links);
    }),
  );
  if (links.progress !== null) link.report(links.progress);
  return () => detach(links, prefix);
}

function pass({ address, unread, emit }: Links, peer: string, bytes: Bytes): void {
  const weight = bytes.length + UNREAD_BYTES.fixed;
  if (address === null || unread.sum + weight > UNREAD_BYTES.max) return;
  unread.weights.push(weight);
  unread.sum += weight;
  emit({ type: "fromPeer", peer, bytes });
}

function detach(links: Links, prefix: string): void {
  for (const stop of links.attached.get(prefix)?.stops ?? []) stop();
  if (links.attached.delete(prefix)) update(links);
}

function update(links: Links): void {
  const { attached, address, emit } = links;
  if (address === null) return;
  const names = new Map<string, string>();
  for (const [prefix, { facts }] of attached)
    for (const peer of facts?.peers ?? []) if (!names.has(peer)) names.set(peer, prefix + peer);
  const all = [...attached.values()];
  const facts = all[0]?.facts;
  if (facts) emit({ type: "facts", facts: { ...facts, peers: [...names.values()] } });
  for (const each of all) void bind(links, each, address);
  const bindings = all.flatMap((each) => (isBound(each) && each.binding) || []);
  const bound = bindings.map(({ signingKey }) => signingKey).join();
  if (bound !== links.bound) emit({ type: "bindings", bindings });
  links.bound = bound;
}

const isBound = ({ facts, binding }: Attached): boolean => binding?.signingKey === facts?.signingKey;

/** After a failure, the next facts cause another attempt. */
async function bind(links: Links, attached: Attached, address: Hex): Promise<void> {
  if (!attached.facts?.signingKey || attached.isBinding || isBound(attached)) return;
  attached.isBinding = true;
  attached.binding = await attached.link.bind(address);
  attached.isBinding = false;
  if (isBound(attached)) update(links);
}
