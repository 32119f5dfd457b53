/**
 * A liar that sets fields of real messages to boundary values, and signs them again so that they reach the code behind the
 * signature check. A seat with the behaviour "alter fields" does so to its own messages. In a run with the dial `boundaries`,
 * liars and a faulty observer also send such messages unasked, at moments when the receiver's state changes.
 */

import { throughWire, wireFor } from "@/extras/simulator/network/wire";
import { noteForgedGossip } from "@/extras/simulator/oracle/forgedGossip";
import { observe } from "@/extras/simulator/oracle/oracle";
import type { SimConfig } from "@/extras/simulator/world/config";
import { put } from "@/extras/simulator/world/heap";
import { cryptoOf, identityOf, signerOf } from "@/extras/simulator/world/keys";
import { chance, integer, pick, type Random } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { count, type Host, isTwin, type World } from "@/extras/simulator/world/world";
import type { Bytes } from "@/lib/base/bytes";
import { AMENDABLE, type Amendment } from "@/lib/protocol/chain/amendment";
import { forgetsOldIds } from "@/lib/protocol/chain/features";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { BlockId, Seat } from "@/lib/protocol/chain/ids";
import {
  approvalBytes,
  changeIdOf,
  changeIn,
  changeTransaction,
  consentBytes,
  NO_CONSENT,
  type SeatChange,
} from "@/lib/protocol/chain/seatChange";
import type { Standing } from "@/lib/protocol/chain/standing";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import { REASON, type SignedMessage, signedBytes } from "@/lib/protocol/chain/votes";
import { MESSAGE_BYTES_MAX, WIRE_LEVEL } from "@/lib/protocol/wire/limits";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { unknownBlock } from "@/lib/validator/faults/behaviour";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { injectFault } from "./draws";

/** The bursts of a run take about as long as the rest of that run. */
const BURSTS_MAX = 600;
const BURST = 8;

/** Adds the dial and a faulty observer to a run, and makes its lying seats alter their own messages too. */
export const withBoundaries = (config: SimConfig): SimConfig => ({
  ...config,
  boundaries: true,
  repeats: { everyMs: config.repeats?.everyMs ?? config.chaosMs, hasObserver: true },
  weak: config.weak.map((weak) =>
    weak.kind === "liar" ? { ...weak, behaviours: [...weak.behaviours, "alter fields"] } : weak,
  ),
});

/** Call for each effect of the host. The rarer effects, such as writes, are more often followed by a burst. */
export function sendBoundaries(world: World, { index, node, liar, links }: Host, { type }: NodeEffect): void {
  if (!world.config.boundaries || liar || node === null || type === "trace") return;
  const random = streamOf(world, "boundaries");
  const number = world.counts.get("bursts of boundary values") ?? 0;
  if (number >= BURSTS_MAX || !chance(random, type === "send" || type === "schedule" ? 0.04 : 0.15)) return;
  const linked = [...links].filter(([other]) => isSender(world, world.hosts[other] as Host));
  if (linked.length === 0) return;
  count(world, "bursts of boundary values");
  if (!injectFault(world, "boundary values", `${number}`)) return;
  const [from, { epoch }] = pick(random, linked);
  const sender = world.hosts[from] as Host;
  for (let left = BURST; left > 0; left--) {
    const isInvented = chance(random, 0.4);
    const real = isInvented
      ? rareMessage(random, node, sender.seat ?? 0)
      : pick(random, pick(random, [...sender.overheard.values()]));
    const altered = atBoundary(world, sender, node, real, isInvented);
    const message = altered && throughWire(world, sender, altered);
    if (message === null) continue;
    observe.effect(world, sender, { type: "send", to: [], message });
    put(world.heap, world.nowMs, { type: "deliver", from, to: index, epoch, message });
  }
}

const isSender = (world: World, host: Host): boolean =>
  host.liar && host.role !== "forger" && host.overheard.size > 0 && !isTwin(world, host);

/** A copy of the message with up to three fields at boundaries of the node's state; null if the copy has no encoding. */
export function atBoundary(
  world: World,
  sender: Host,
  node: NodeState,
  real: WireMessage,
  isInvented = false,
): WireMessage | null {
  // Another genesis would only make the receiver ignore the link.
  if (real.type === "hello") return null;
  const random = streamOf(world, `boundaries ${sender.index}`);
  const wire = wireFor(world.table);
  const message = copyOf(real);
  let bytes: Bytes;
  try {
    alterChange(random, message, node);
    for (let left = pick(random, [0, 1, 1, 1, 2, 3]); left > 0; left--) setBoundary(random, message, node);
    if (chance(random, 0.8)) signAgain(world, sender, message);
    bytes = wire.encode(message);
  } catch {
    return null; // A value does not fit its field.
  }
  if (bytes.length > MESSAGE_BYTES_MAX) return null;
  const decoded = wire.decode(bytes);
  if (!decoded.ok) return message;
  noteForgedGossip(world, isInvented ? null : real, decoded.value);
  return decoded.value;
}

/** A change of the validator set has further fields inside its transaction's payload. */
function alterChange(random: Random, message: WireMessage, node: NodeState): void {
  const tx = message.type === "transactions" ? message.txs[0] : undefined;
  const approved = copyOf(changeIn(tx));
  if (tx === undefined || approved === null) return;
  setBoundary(random, approved, node);
  Object.assign(tx, changeTransaction(approved));
}

/** Replaces every signature for which the sender has the key. */
function signAgain({ table: { networkId }, config }: World, { key, seat }: Host, message: WireMessage): void {
  const sign = (signer: number, bytes: Bytes) => cryptoOf(config.tier).sign(signerOf(signer), bytes);
  if (message.type === "ask" && message.change.type !== "remove") {
    const isOwn = key !== null && message.change.newcomer.signingKey === signerOf(key).publicKey;
    const consent = sign(isOwn ? key : STRANGER, consentBytes(changeIdOf(networkId, message.change)));
    Object.assign(message, { consent });
  }
  if (key === null || seat === null) return;
  if (message.type === "approval" && message.approval.seat === seat)
    Object.assign(message.approval, { signature: sign(key, approvalBytes(message.id, message.approval)) });
  if (message.type === "proposal" && message.bundle.proposal.seat === seat)
    Object.assign(message.bundle.proposal, { blockId: blockIdOf(message.bundle.header) });
  for (const [signed, name] of fieldsOf(message))
    if (name === "signature" && isSigned(signed) && signed.seat === seat)
      Object.assign(signed, { signature: sign(key, signedBytes(networkId, signed)) });
}

/** Of the parts of a message, only commitments, proposals and votes have all these fields. */
const isSigned = (part: object): part is SignedMessage => "signature" in part && "seat" in part && "round" in part;

// Sets fields of any message to boundary values. It walks the message as plain data, so it also covers every new field.

type Tree = Record<string, unknown>;
type Field = readonly [parent: Tree, name: string];

/** Changes one field in place, but never the type of the message. Many boundaries depend on the state of `node`. */
function setBoundary(random: Random, message: object, node: NodeState): void {
  const fields = fieldsOf(message).filter(([parent, name]) => parent !== message || name !== "type");
  if (fields.length === 0) return;
  const [parent, name] = pick(random, fields);
  const before = parent[name];
  const after = boundaryOf(random, name, before, node);
  parent[name] = after;
  // Checks compare fields with each other, so equal fields often change together.
  if (chance(random, 0.6))
    for (const [other, same] of fields) if (same === name && other[name] === before) other[name] = after;
}

/** Every field at any depth, with only the ends of long lists. */
const fieldsOf = (value: unknown): Field[] =>
  isTree(value)
    ? Object.keys(value)
        .filter((_, at, all) => !Array.isArray(value) || at < 2 || at === all.length - 1)
        .flatMap((name): Field[] => [[value, name], ...fieldsOf(value[name])])
    : [];

/** A deep copy that shares only the byte arrays. */
function copyOf<T>(value: T): T {
  if (Array.isArray(value)) return value.map(copyOf) as T;
  if (!isTree(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, copyOf(field)])) as T;
}

const isTree = (value: unknown): value is Tree =>
  typeof value === "object" && value !== null && !(value instanceof Uint8Array);

const TYPES = ["attest", "finality", "nullify", "add", "replace", "remove"];
const TEXTS = ["", "__proto__", "constructor", "none", "previous", "unknown", "x".repeat(32)];
const LIMITS = [257, 8_191, 8_192, 2 ** 31, 2 ** 32, 2 ** 48];
const HASH_LENGTH = 64;

function boundaryOf(random: Random, name: string, value: unknown, node: NodeState): unknown {
  const { core, table } = node;
  if (name === "type") return pick(random, TYPES);
  if (typeof value === "number") return numberNear(random, value, node);
  if (typeof value === "boolean") return !value;
  if (value === null) return pick(random, [numberNear(random, 0, node), copyOf(core.tipCertificate), core.tip.id]);
  if (value instanceof Uint8Array) return bytesLike(random, value);
  if (Array.isArray(value)) return listLike(random, value);
  if (typeof value !== "string") return null;
  if (value.length !== HASH_LENGTH) return pick(random, TEXTS);
  const { signingKey } = pick(random, table.validators);
  return pick(random, ["0".repeat(HASH_LENGTH), "f".repeat(HASH_LENGTH), core.tip.id, signingKey]);
}

function numberNear(random: Random, value: number, { core, table, kept }: NodeState): number {
  const { height, logSize } = core.tip;
  const round = core.current.round + pick(random, [0, 16]);
  const edge = pick(random, [value, value, height, height, round, table.n, table.from, kept.height, logSize]);
  if (chance(random, 0.5)) return Math.max(0, edge + integer(random, -1, 2));
  const largest = pick(random, [2 ** 32 - 1, Number.MAX_SAFE_INTEGER]) - integer(random, 0, 1);
  return pick(random, [0, 0, 1, pick(random, [63, 64, 255]), pick(random, LIMITS), largest, largest]);
}

function bytesLike(random: Random, bytes: Uint8Array): Uint8Array {
  const at = integer(random, 0, Math.max(0, bytes.length - 1));
  const [fill, bit] = [pick(random, [0, 255]), 1 << integer(random, 0, 7)];
  return pick(random, [
    () => new Uint8Array(pick(random, [0, bytes.length, 1_024])).fill(fill),
    () => bytes.slice(0, -1),
    () => bytes.slice().fill(fill, at, at + pick(random, [1, 4, 8])),
    () => bytes.map((byte, index) => (index === at ? byte ^ bit : byte)),
  ])();
}

function listLike(random: Random, items: readonly unknown[]): unknown[] {
  const long = Array.from({ length: pick(random, [8, 16, 64, 256]) }, (_, at) =>
    typeof (items[0] ?? 0) === "number" ? at : items[at % items.length],
  );
  return pick(random, [[], items.slice(1), items.slice(0, -1), items.toReversed(), [...items, items[0]], long]);
}

// Messages that a healthy table seldom sends, as further material for boundaryLiar.ts. They are not signed yet.

/** The key index of a newcomer that has no host. */
const STRANGER = 30;
const signature = NO_CONSENT;

/** A message of `seat` that fits the receiver's state. */
function rareMessage(random: Random, receiver: NodeState, seat: Seat): WireMessage {
  const { tip, current } = receiver.core;
  const slot = { height: current.height, round: current.round, seat, signature };
  const type = pick(random, ["attest", "finality"] as const);
  const vote = (blockId: BlockId) => ({ type, ...slot, blockId });
  const [from, count] = [pick(random, [1, tip.height]), pick(random, [1, 300])];
  const key = pick(random, receiver.table.validators).signingKey;
  return pick<WireMessage>(random, [
    { type: "evidence", evidence: { first: vote(unknownBlock(1)), second: vote(unknownBlock(2)) } },
    { type: "vote", vote: vote(tip.id) },
    { type: "vote", vote: { type: "nullify", ...slot, reason: REASON.noProposal } },
    { type: pick(random, ["wantRange", "wantHeaders"] as const), from, count },
    { type: "wantAnchor", from, logSizeMin: 1 },
    pick<WireMessage>(random, [
      { type: "upgrade" },
      { type: "level", level: WIRE_LEVEL },
      { type: "wantBlock", blockId: tip.id },
      { type: "submitter", key, session: key, signature },
    ]),
    standingFor(random, receiver),
    ...seatMessages(random, receiver, seat),
  ]);
}

function standingFor(random: Random, receiver: NodeState): Standing {
  const { tip, current } = receiver.core;
  const { height, round } = current;
  const key = pick(random, receiver.table.validators).signingKey;
  const vote = { round, blockId: tip.id, hasBlock: true };
  return {
    type: "standing",
    release: "9.9.9",
    lostUntil: 0,
    vouched: [key],
    motions: [
      { type: "amend", amendment: amendmentFor(random, receiver) },
      { type: "remove", key },
    ],
    revival: { report: { nonce: 1, tipId: tip.id, without: [], round, vote, isLost: false }, promised: null },
    bound: { height, round, finalRound: null, isOpen: true, wasLost: false },
  };
}

const amendmentFor = (random: Random, { table }: NodeState): Amendment => ({
  values: [{ name: pick(random, AMENDABLE), value: pick(random, [0, 1, 2_000]) }],
  keys: [{ list: "readers", key: pick(random, table.validators).signingKey, isListed: true }],
});

function seatMessages(random: Random, receiver: NodeState, seat: Seat): WireMessage[] {
  const { table, core, bySeat } = receiver;
  if (table.setHash === null) return [];
  const about = { before: table.setHash, until: core.tip.height + 50 };
  const newcomer = identityOf(STRANGER, "stranger");
  const change = pick<SeatChange>(random, [
    { type: "add", ...about, seat: table.n, newcomer },
    { type: "replace", ...about, seat: pick(random, [seat, SEATS_MAX]), newcomer },
    { type: "remove", ...about, seat },
  ]);
  const amend = { type: "amend", ...about, amendment: amendmentFor(random, receiver) } as const;
  const approvals = Array.from({ length: table.q }, (_, seat) => ({ seat, vouched: true, signature }));
  const tx = changeTransaction({ change: pick(random, [change, amend]), consent: signature, approvals });
  const id = pick(random, [...bySeat.asks.keys(), changeIdOf(table.networkId, change)]);
  const stamp = forgetsOldIds(table.params) && { pendingAt: core.tip.logSize };
  return [
    { type: "ask", change, consent: signature },
    { type: "approval", id, approval: { seat, vouched: true, signature } },
    { type: "invite", seat },
    { type: "transactions", txs: [tx], after: ["none"], ...stamp },
  ];
}
