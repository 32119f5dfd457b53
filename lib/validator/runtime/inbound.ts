/**
 * The path of received messages from the link to the state machine. Each message is decoded, admitted (admit.ts),
 * verified (messageVerifier.ts) and dispatched (perform.ts). A message that fails a step is ignored, or its sender is
 * blamed (verdict.ts). Each peer has its own queue, which is processed one message at a time (P23), so a peer that
 * sends junk delays only itself.
 */
import type { PeerId } from "@/lib/base/peer";
import { ok } from "@/lib/base/result";
import type { Priority } from "@/lib/network/meshPort";
import { checksOf, mintVerified } from "@/lib/protocol/chain/checks";
import type { Verified } from "@/lib/protocol/chain/messages";
import { isForExecutor } from "@/lib/protocol/wire/codec";
import { isIntroduction, type WireMessage } from "@/lib/protocol/wire/message";
import { admit, checkContextOf, pastCertificate, WAITS } from "@/lib/validator/machine/admit";
import { isMadeAhead, unadmitted, type Verdict, verdictsOn } from "@/lib/validator/machine/verdict";
import { isUrgentLane } from "./allowance";
import { blame, compare, dispatch } from "./perform";
import { halt, type Received, type ValidatorRuntime } from "./validatorRuntime";

export function receive(runtime: ValidatorRuntime, peer: PeerId, priority: Priority, bytes: Uint8Array): void {
  // Messages between executors would be outdated after the pause, and would fill the link's window until then.
  if (runtime.pause !== null && isForExecutor(bytes)) runtime.deps.link.consumed(peer, priority, bytes.length);
  else enqueue(runtime, peer, { type: "packet", priority, bytes, queuedMs: nowMs(runtime) });
}

/** Queues a message that is already decoded: one that arrived too early, or a hello received before a restart. */
export const reconsider = (runtime: ValidatorRuntime, peer: PeerId, message: WireMessage): void =>
  enqueue(runtime, peer, { type: "decoded", message, queuedMs: nowMs(runtime) });

const nowMs = ({ deps }: ValidatorRuntime): number => deps.clock.now().monotonicMs;

/** Drops a peer's queued messages after its link has closed, except the message that `work` is processing. */
export function dropInbox({ inbox, allowances }: ValidatorRuntime, peer: PeerId): void {
  inbox.get(peer)?.splice(1);
  allowances.drop(peer);
}

function enqueue(runtime: ValidatorRuntime, peer: PeerId, received: Received): void {
  const queue = runtime.inbox.get(peer);
  if (queue !== undefined) queue.push(received);
  else work(runtime, peer, [received]).catch((error: unknown) => halt(runtime, { type: "assertion", error }));
}

/**
 * Processes a peer's messages in turn. After the validator stops they are only acknowledged, because the link may stay
 * open.
 */
async function work(runtime: ValidatorRuntime, peer: PeerId, queue: Received[]): Promise<void> {
  const { inbox, allowances, deps } = runtime;
  inbox.set(peer, queue);
  allowances.begin(peer);
  for (let next = queue[0]; next !== undefined; next = mostUrgent(queue)) {
    const rest = next.type === "packet" ? allowances.rest(peer) : null;
    if (rest !== null) {
      await rest;
      // A vote may have arrived during the wait. Other messages wait until the peer's whole pause is over.
      next = mostUrgent(queue) ?? next;
      if (!isUrgent(next)) continue;
    }
    if (runtime.pause !== null) await runtime.pause.over;
    // A reconsidered message is not rate-limited twice.
    const delay = next.type === "packet" ? allowances.take(peer) : null;
    if (delay !== null) await delay;
    if (runtime.alive) await judge(runtime, peer, next);
    queue.shift();
    if (next.type === "packet") deps.link.consumed(peer, next.priority, next.bytes.length);
  }
  inbox.delete(peer);
}

/**
 * Moves the next message to process to the front of the queue. Votes overtake transactions and blocks, as they do on
 * the link. Otherwise a round would wait behind hundreds of transactions under load.
 */
function mostUrgent(queue: Received[]): Received | undefined {
  const at = queue.findIndex(isUrgent);
  if (at > 0) queue.unshift(...queue.splice(at, 1));
  return queue[0];
}

const isUrgent = (received: Received): boolean => received.type === "decoded" || isUrgentLane(received.priority);

function judge(runtime: ValidatorRuntime, peer: PeerId, received: Received): Promise<void> | void {
  const { wire, deps } = runtime;
  const { node, recorder, clock, interference } = deps;
  const size = received.type === "packet" ? received.bytes.length : 0;
  const decoded = received.type === "packet" ? wire.decode(received.bytes) : ok(received.message);
  if (decoded.ok && !isIntroduction(decoded.value) && interference?.isDeafTo(peer)) return;
  if (!decoded.ok) return blame(runtime, peer, decoded.error);
  const message = decoded.value;
  if (message.type === "executor") return deps.executor?.receive(peer, message.bytes);
  const admission = admit(node, peer, message, clock.now().monotonicMs);
  if (typeof admission === "object") {
    // `admit` has changed the state for these two kinds of message, so a replay needs them too.
    if (admission === WAITS || message.type === "hello") recorder?.unadmitted(peer, message, clock.now());
    return refuse(runtime, peer, message, size, unadmitted(admission));
  }
  // The message is unsigned, and its handler validates it.
  if (admission === "deliver") return accept(runtime, peer, message as Verified<WireMessage>, size, null);
  // Every remaining message that admit.ts lets through is a consensus message.
  return verify(runtime, peer, message as Parameters<typeof checksOf>[0], size, admission);
}

async function verify(
  runtime: ValidatorRuntime,
  peer: PeerId,
  message: Parameters<typeof checksOf>[0],
  size: number,
  admission: "verify" | "compare",
): Promise<void> {
  const { allowances, deps } = runtime;
  const context = checkContextOf(deps.node);
  const verdictOn = verdictsOn(deps.node, message);
  const checks = checksOf(message, context);
  if (!checks.ok) return refuse(runtime, peer, message, size, verdictOn(checks.error));
  const checked = await deps.messageVerifier.check(checks.value);
  // Other peers were served during the check, so this peer's time slice starts again.
  allowances.served(peer);
  if (!runtime.alive) return;
  // The set has changed during the check, so the message's seats may have other keys.
  if (deps.node.table !== context.table) return reconsider(runtime, peer, message);
  if (checked === null) {
    // Only for this kind of message does the verdict depend on which check has failed.
    const isSigned = isMadeAhead(message) && (await deps.messageVerifier.verifyAll(checks.value.signatures));
    return refuse(runtime, peer, message, size, verdictOn(isSigned ? "proof" : "signature"));
  }
  const past = pastCertificate(deps.node, message);
  if (past !== null) compare(runtime, past); // P24
  if (admission === "compare") return;
  const verified = mintVerified(message, checks.value, checked.beta) as Verified<WireMessage>;
  accept(runtime, peer, verified, size, true);
}

/** @param verified null if there was nothing to verify */
function accept(
  runtime: ValidatorRuntime,
  peer: PeerId,
  message: Verified<WireMessage>,
  bytes: number,
  verified: true | null,
): void {
  const { watch, node } = runtime.deps;
  watch.message({ direction: "in", peer, message, bytes, verified, waitedMs: waitedMs(runtime, peer) });
  const before = node.peers.get(peer)?.standing;
  dispatch(runtime, { type: "message", from: peer, message });
  if (message.type === "standing")
    runtime.allowances.charge(peer, before, node.peers.get(peer)?.standing, nowMs(runtime) - waitedMs(runtime, peer));
  watch.handled();
}

/** Drops a message. Blames the sender only if an honest validator would never send that message. */
function refuse(
  runtime: ValidatorRuntime,
  peer: PeerId,
  message: WireMessage,
  bytes: number,
  { rejection, verified, ahead }: Verdict,
): void {
  const { watch } = runtime.deps;
  watch.message({ direction: "in", peer, message, bytes, verified, waitedMs: waitedMs(runtime, peer) });
  if (rejection.action === "reject") blame(runtime, peer, rejection);
  watch.handled();
  if (ahead !== undefined) dispatch(runtime, { type: "ahead", peer, height: ahead });
}

/** The message that is being processed stays at the front of its queue. */
function waitedMs(runtime: ValidatorRuntime, peer: PeerId): number {
  const queuedMs = runtime.inbox.get(peer)?.[0]?.queuedMs;
  return queuedMs === undefined ? 0 : nowMs(runtime) - queuedMs;
}
