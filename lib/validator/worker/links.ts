/**
 * The validator's peers, as the mesh reports them. Links come up before the table is known: messages wait until then,
 * and a peer that has started already sends the signed genesis in its hello (P25). Links also outlast a restart of the
 * validator: the peer does not repeat its hello, so the new runtime gets the one that was kept here.
 */
import type { PeerId } from "@/lib/base/peer";
import type { MeshPort, MeshToNode, Readers } from "@/lib/network/meshPort";
import { type ChainConfig, seatOf as seatIn } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { createWire } from "@/lib/protocol/wire/codec";
import type { LinkStats } from "@/lib/trace/linkFacts";
import { seatedUntil, vouchedByAny } from "@/lib/validator/machine/state/readers";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { Tracer } from "@/lib/validator/recording/tracer";
import type { Runner } from "@/lib/validator/runtime/runner";
import type { Link } from "@/lib/validator/runtime/validatorRuntime";

/** Opens the worker's end of the mesh's port. */
export type OpenMesh = (onMessage: (message: MeshMessage) => void) => MeshPort;

/** The port's messages other than credit and channels, which the port and direct.ts handle. */
export type MeshMessage = Exclude<MeshToNode, { type: "sendCredit" | "channel" }>;

export interface Links {
  readonly link: Link;
  /** Keeps the mesh going, which has no timers of its own. */
  onTick(): void;
  /** Passes links and messages to this runtime from now on. */
  attach(runner: Runner): void;
  detach(): void;
}

interface LinkedPeer {
  readonly session: string;
  readonly seatKey: PublicKey | null;
  /** Recorded in the trace. */
  isTold: boolean;
  /** The record in its hello, kept for the runtimes after the one that received it. */
  signedGenesis: SignedGenesis | null;
  /** Messages before the table is known; bounded by the mesh, as none is consumed. */
  waiting: Arrived[];
}

type Arrived = Extract<MeshToNode, { type: "bytes" }>;

const LOBBY_WIRE = createWire(0);
/**
 * Traffic and round-trip times change all the time, and each record of them is an event to keep and to draw: they are
 * recorded this often. A link that falls silent, or is measured for the first time, is recorded at once.
 */
export const FIGURES_MS = 5_000;
/** While the pulse is slow, nobody sees them. */
const SLOW_FIGURES_MS = 60_000;

/**
 * @param areAllNear the validators share one thread, whose queue makes their round trips look long
 * @param sparesSeats a blamed validator keeps its link. A devnet's validators lie on command, and a ban would outlast the heal.
 */
export function createLinks(
  openMesh: OpenMesh,
  tracer: Tracer,
  onGenesis: (record: SignedGenesis) => void,
  areAllNear = false,
  isTickerSlow = () => false,
  sparesSeats = false,
): Links {
  const linkedPeers = new Map<PeerId, LinkedPeer>();
  /** Those that messages reach in little time (P35). */
  const near = new Set<PeerId>();
  let attached: Runner | null = null;
  /** Says who has which seat; known from the first runtime on. */
  let table: (() => ChainConfig) | null = null;
  const onStats = createNotifier(tracer, isTickerSlow);

  const seatOf = (key: PublicKey | null): number | null =>
    key === null || table === null ? null : seatIn(table(), key);

  function greet(peer: PeerId, linked: LinkedPeer): void {
    if (attached === null) return;
    const { session, seatKey, signedGenesis } = linked;
    const seat = seatOf(seatKey);
    tracer.record({ type: "peerUp", peer, seat, session });
    linked.isTold = true;
    attached.linkUp(peer, seat, signedGenesis, seatKey, session);
    if (areAllNear || near.has(peer)) attached.linkNear(peer);
  }

  function onBytes(event: Arrived): void {
    const linked = linkedPeers.get(event.peer);
    if (attached !== null) return handOver(attached, linked, event);
    linked?.waiting.push(event);
    const signedGenesis = genesisIn(event.bytes);
    if (signedGenesis !== null) onGenesis(signedGenesis);
  }

  const mesh = openMesh((event) => {
    switch (event.type) {
      case "linkUp": {
        const linked = newcomer(event);
        linkedPeers.set(event.peer, linked);
        return greet(event.peer, linked);
      }
      case "near":
        near.add(event.peer);
        return attached?.linkNear(event.peer);
      case "linkDown": {
        const linked = linkedPeers.get(event.peer);
        linkedPeers.delete(event.peer);
        near.delete(event.peer);
        // Recorded also while the validator is stopped, since the page shows its links.
        if (!linked?.isTold) return;
        tracer.record({ type: "peerDown", peer: event.peer, seat: seatOf(linked.seatKey), ...event.reason });
        return attached?.linkDown(event.peer);
      }
      case "bytes":
        return onBytes(event);
      case "stats":
        return onStats(event.links);
    }
  });
  const reportReaders = followReaders(mesh);

  return {
    link: linkOver(mesh, (peer) => sparesSeats && seatOf(linkedPeers.get(peer)?.seatKey ?? null) !== null),
    onTick() {
      if (attached !== null) reportReaders(attached.node);
      mesh.onTick();
    },
    attach(runner) {
      attached = runner;
      table = () => runner.node.table;
      reportReaders(runner.node);
      for (const [peer, linked] of linkedPeers) {
        greet(peer, linked);
        for (const event of linked.waiting) handOver(runner, linked, event);
        linked.waiting = [];
      }
    },
    detach() {
      attached = null;
    },
  };
}

const linkOver = (mesh: MeshPort, isSpared: (peer: PeerId) => boolean): Link => ({
  send: (to, priority, bytes) => void mesh.send(to, priority, bytes),
  consumed: mesh.consumed,
  ban(peer, { code, detail }) {
    if (!isSpared(peer)) mesh.ban(peer, code, detail);
  },
});

const newcomer = ({ session, seatKey }: Extract<MeshToNode, { type: "linkUp" }>): LinkedPeer => ({
  session,
  seatKey,
  isTold: false,
  signedGenesis: null,
  waiting: [],
});

/** Records the links' statistics every {@link FIGURES_MS}. */
function createNotifier(tracer: Tracer, isTickerSlow: () => boolean): (links: readonly LinkStats[]) => void {
  let told = { atMs: 0, peerClass: "" };
  return (links) => {
    const atMs = performance.now();
    const peerClass = links.map(({ peer, suspect, rttMs }) => `${peer} ${suspect} ${rttMs !== null}`).join("\n");
    const everyMs = isTickerSlow() ? SLOW_FIGURES_MS : FIGURES_MS;
    if (links.length === 0 || (peerClass === told.peerClass && atMs - told.atMs < everyMs)) return;
    told = { atMs, peerClass };
    tracer.record({ type: "links", links });
  };
}

function handOver(runner: Runner, linked: LinkedPeer | undefined, { peer, priority, bytes }: Arrived): void {
  // Everything else that a stopped runtime did not read, peers repeat after its Status (P13).
  if (linked?.signedGenesis === null) linked.signedGenesis = genesisIn(bytes);
  runner.packet(peer, priority, bytes);
}

/** The signed genesis of a hello; null for any other message. */
function genesisIn(bytes: Uint8Array): SignedGenesis | null {
  const opened = LOBBY_WIRE.decode(bytes);
  return opened.ok && opened.value.type === "hello" ? opened.value.sealed : null;
}

// P42: tells the mesh which keys may have links, whenever the state machine's answer changes.

/** A validator that left more changes ago is turned away like any stranger. */
const FORMER_SETS_MAX = 64;

/** Returns the function to call on every pulse. */
function followReaders(mesh: Pick<MeshPort, "restrict">): (node: NodeState) => void {
  /** The former validators that have reported a height after their removal. */
  const informed = new Set<PublicKey>();
  let told = "null";
  return (node) => {
    const readers = readersOf(node, informed);
    const text = JSON.stringify(readers);
    if (text !== told) mesh.restrict(readers);
    told = text;
  };
}

function readersOf(node: NodeState, informed: Set<PublicKey>): Readers | null {
  const { readers, submitters = [] } = node.table.params;
  if (readers === undefined) return null;
  for (const peer of node.peers.values()) {
    const until = seatedUntil(node, peer);
    if (peer.key !== null && until > 0 && peer.height >= until) informed.add(peer.key);
  }
  const seated = node.table.validators.map(({ signingKey }) => signingKey);
  const ever = new Set(node.sets.slice(-FORMER_SETS_MAX).flatMap(({ seats }) => seats.map((seat) => seat.signingKey)));
  return {
    listed: [...seated, ...readers, ...submitters],
    vouched: vouchedByAny(node),
    former: [...ever].filter((key) => !seated.includes(key) && !informed.has(key)),
  };
}
