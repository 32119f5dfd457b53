/** Runs each host's seat, as extras/bridge/seat/agent.ts does, behind an endpoint that lags, fails or lies. An outsider forges and replays. */

import { fromPublicKey } from "ox/Address";
import { fromBytes, type Hex } from "ox/Hex";
import { getPublicKey, sign } from "ox/Secp256k1";
import { toBytes } from "ox/Signature";
import { decodeMessage, encodeMessage } from "@/extras/bridge/format/messages";
import { hashOfWords } from "@/extras/bridge/format/parts";
import { type BridgeView, type NewestOutput, NO_OUTPUT, type PortalReading } from "@/extras/bridge/format/view";
import { PASSER } from "@/extras/bridge/portal/passer";
import { awaitsLeaver, createSeat, type Seat } from "@/extras/bridge/seat/seat";
import { createSteadyReading } from "@/extras/bridge/seat/steady";
import type { StateSigner } from "@/extras/ethereum/certificates/signatures";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import type { EvmNode, Worker } from "@/extras/simulator/ethereum/types";
import { drawFault, injectFault } from "@/extras/simulator/faults/draws";
import { noise } from "@/extras/simulator/faults/envelopeMakers";
import { submitTo } from "@/extras/simulator/hosts/load";
import { quorumOf } from "@/extras/simulator/oracle/ownCodec";
import { latestSet } from "@/extras/simulator/oracle/setBooks";
import { fail } from "@/extras/simulator/oracle/state";
import { instantOf } from "@/extras/simulator/world/clock";
import { signerOf as keysOf } from "@/extras/simulator/world/keys";
import { chance, integer, pick } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import type { World } from "@/extras/simulator/world/world";
import { type Host, mark } from "@/extras/simulator/world/world";
import type { Bytes } from "@/lib/base/bytes";
import { digestOf, newestAt, readAt, word } from "./l1";
import type { BridgeRun } from "./types";

/** The part of a seat that a crash destroys. */
interface Agent {
  readonly seat: Seat;
  readonly isBound: boolean;
  readonly steady: ReturnType<typeof createSteadyReading>;
  reading: PortalReading | null;
  newest: NewestOutput | null;
}

const agents = new WeakMap<Worker, Agent>();

export function tendSeat(run: BridgeRun, { host, worker }: EvmNode): void {
  const { world, genesis } = run;
  const view = worker?.executor.status().bridge;
  if (worker === null || view === undefined || host.node === null || host.paused !== null) return;
  const isBound = worker.boundKey !== null;
  const isHandingOver = awaitsLeaver(view);
  if (isBound ? !agents.get(worker)?.isBound : isHandingOver && !agents.has(worker)) {
    const signer = signerOf(run, host.index);
    const binding = isBound ? run.keys.bind(host.index, signer.address) : null;
    agents.set(worker, {
      seat: createSeat(signer, binding),
      isBound,
      steady: createSteadyReading(),
      reading: null,
      newest: null,
    });
  }
  const agent = agents.get(worker);
  if (agent === undefined) return;
  const random = streamOf(world, `endpoint ${host.index}`);
  const isReading = view.portal !== null && (isBound || isHandingOver) && chance(random, 0.25);
  const response = isReading ? readEndpoint(run, host, view) : null;
  if (response !== null && worker.chain) {
    const isOlder = agent.newest !== null && (response.newest?.number ?? 0) < agent.newest.number;
    agent.newest = compared(worker.chain, isOlder ? agent.newest : response.newest);
    if (isBound) agent.reading = agent.steady(response.reading);
  }
  for (const payload of agent.seat.next(view, agent.reading, agent.newest, instantOf(world, host).monotonicMs)) {
    const isVote = decodeMessage(genesis.networkId, payload)?.body.type === "vote";
    if (isVote && run.l1.foreign && [undefined, run.l1.foreign.output.outputRoot].includes(agent.newest?.outputRoot))
      fail("S36", `host ${host.index} signs an output, although the portal has one that its chain has not made`);
    if (isVote && isLying(run, host) && injectFault(world, "withheld vote for an output", "")) continue;
    run.sent.push({ host, payload });
    if (!drawFault(world, random, "lost message of a seat", 0.05)) submit(run, host, payload);
  }
}

/** As extras/bridge/l1/newest.ts does through JSON-RPC. */
function compared(chain: EvmChain, output: Omit<NewestOutput, "hasBlock"> | null): NewestOutput {
  if (output === null) return NO_OUTPUT;
  if (output.l2BlockNumber > chain.head().number) return { ...output, hasBlock: false };
  const [header, state] = [chain.header(output.l2BlockNumber), chain.stateAt(output.l2BlockNumber)];
  if (header === null || state === null) return { ...output, hasBlock: null };
  const root = hashOfWords(0, header.stateRoot, chain.engine.account(state, PASSER.address).storageRoot, header.hash);
  return { ...output, hasBlock: root === output.outputRoot };
}

/** B2: a former validator can vote for the handover only if the table's lists admit its key. */
function isAdmitted(world: World, { index }: Host): boolean {
  const { keys, params } = latestSet(world.oracle);
  return keys.includes(index) || ((params.submitters ?? params.readers)?.includes(keysOf(index).publicKey) ?? true);
}

/** Whether the members for which `counts` holds are a quorum of the committee. */
export function hasQuorum(run: BridgeRun, counts: (host: Host) => boolean): boolean {
  const committee = run.reference.bridge()?.committee ?? [];
  const members = run.world.hosts.filter((host) => committee.includes(keyOf(host.index).address) && counts(host));
  return committee.length === 0 || members.length >= quorumOf(committee.length);
}

/** Liars stay below a quorum while a table shrinks. After healing, they go on only if the others can do without them. */
function isLying(run: BridgeRun, host: Host): boolean {
  const { world, liars } = run;
  const { keys } = latestSet(world.oracle);
  if (!liars.includes(host) || (world.config.seating !== undefined && keys.length < 4)) return false;
  const isHonest = (other: Host) => !other.gone && !liars.includes(other);
  const honest = world.hosts.filter((other) => keys.includes(other.index) && isHonest(other));
  const canVote = (other: Host) => isHonest(other) && isAdmitted(world, other);
  return !world.healed || (honest.length >= quorumOf(keys.length) && hasQuorum(run, canVote));
}

/** Null if the request fails. As behind a load balancer, each answer can lag by another time. */
function readEndpoint(run: BridgeRun, host: Host, { accepted }: BridgeView) {
  const { world, l1 } = run;
  const random = streamOf(world, `endpoint ${host.index}`);
  const isDown = (Math.floor(world.nowMs / 3_000) + host.index + world.seed) % 7 === 0;
  if (drawFault(world, random, "failing endpoint", isDown ? 1 : 0.05)) return null;
  const lagMs = drawFault(world, random, "lagging endpoint", 0.3) ? integer(random, 0, 5_000) : 100 * host.index;
  const reading = readAt(l1, world.nowMs - lagMs - l1.depthMs, accepted);
  const isFalse = isLying(run, host) && injectFault(world, "lying endpoint", "");
  return { reading: isFalse ? falsified(run, reading) : reading, newest: newestAt(l1, world.nowMs - lagMs) };
}

/** All liars tell the same lie for a while. */
function falsified({ world, l1 }: BridgeRun, reading: PortalReading): PortalReading {
  const { deposits, outputNumber, l2BlockNumber } = reading;
  switch ((Math.floor(world.nowMs / 4_000) + world.seed) % 5) {
    case 0:
      return { ...reading, deposits: deposits.map((deposit) => ({ ...deposit, mint: deposit.mint + 1n })) };
    case 1:
      return { ...reading, deposits: deposits.slice(1) };
    case 2:
      return {
        ...reading,
        deposits: [...deposits.slice(0, 63), ...l1.inbox.slice(0, 1).map(({ deposit }) => deposit)],
      };
    case 3:
      return { ...reading, outputNumber: outputNumber + 5, l2BlockNumber: l2BlockNumber + 1_000 };
    default:
      return { ...reading, isFrozen: true };
  }
}

/** The outsider repeats any message, and has the bridge keys of all former validators and of one stranger. */
export function attack(run: BridgeRun): void {
  const { world, genesis, sent } = run;
  const random = streamOf(world, "outsider");
  const [host, view] = [pick(random, world.hosts), run.reference.bridge()];
  if (view === null || sent.length === 0) return;
  if (injectFault(world, "replayed message of a seat", "")) submit(run, host, pick(random, sent).payload);
  const { keys } = latestSet(world.oracle);
  const former = world.oracle.sets.flatMap((set) => set.keys).filter((key) => !keys.includes(key));
  const signer = signerOf(run, former.length > 0 ? pick(random, former) : world.hosts.length);
  const { open, tableHeight, accepted, committee } = view;
  if (committee.includes(signer.address) || !injectFault(world, "message of a former member", "")) return;
  const reading = falsified(run, readAt(run.l1, world.nowMs, accepted));
  if (open === null)
    return submit(
      run,
      host,
      encodeMessage(genesis.networkId, { type: "report", tableHeight, ...reading }, signer.sign),
    );
  if (former.length > 0) mark(world, "a former member voted for an output");
  const vote = { type: "vote", number: open.output.number } as const;
  submit(
    run,
    host,
    encodeMessage(genesis.networkId, vote, () => signer.sign(digestOf(view, open.output))),
  );
}

function submit({ world, genesis }: BridgeRun, host: Host, payload: Bytes): void {
  const salt = noise(streamOf(world, "salts"), 8);
  if (host.node !== null && host.paused === null)
    submitTo(world, host, { version: 1, namespace: genesis.params.namespace, salt, payload }, true);
}

function signerOf({ signatures }: BridgeRun, index: number): StateSigner {
  const { privateKey, address } = keyOf(index);
  return {
    address,
    sign(digest) {
      const signature = Uint8Array.from(toBytes(sign({ payload: digest, privateKey, extraEntropy: false })));
      signatures.set(fromBytes(signature), { digest, signer: address });
      return signature;
    },
  };
}

const bridgeKeys: { readonly privateKey: Hex; readonly address: Hex }[] = [];

export function keyOf(index: number) {
  const privateKey = word(0x100 + index);
  bridgeKeys[index] ??= { privateKey, address: fromPublicKey(getPublicKey({ privateKey })).toLowerCase() as Hex };
  return bridgeKeys[index];
}
