/** Connects the bridge's rules to the derivation: reads each table block's messages, and hands out deposits. */
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import { concat } from "ox/Hex";
import { encodeDeposit } from "@/extras/bridge/format/deposit";
import { decodeMessage, MESSAGE_TAG, type Message } from "@/extras/bridge/format/messages";
import { committeeHash, isHandover, type Output, outputDigest } from "@/extras/bridge/format/output";
import { hashOfWords, ZERO_ADDRESS } from "@/extras/bridge/format/parts";
import type { BridgeView } from "@/extras/bridge/format/view";
import { PASSER } from "@/extras/bridge/portal/passer";
import { portalAddress } from "@/extras/bridge/portal/portal";
import { canonical, type Recover } from "@/extras/ethereum/certificates/signatures";
import type {
  EvmGenesis,
  LoadedGenesis,
  SeatKeys,
  Settlement,
  Settling,
  TableBlock,
} from "@/extras/ethereum/chain/types";
import type { Engine } from "@/extras/ethereum/engine/types";
import { engineRecover } from "@/extras/ethereum/executor/engineRecover";
import { present, unreachable } from "@/lib/base/assert";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { quorum } from "@/lib/protocol/chain/quorum";
import { bindingBytes, type StateBinding } from "@/lib/protocol/chain/stateBinding";
import { verifyZip215 } from "@/lib/protocol/crypto/ed25519";
import { acceptedCount, withExecuted, withReport, withSightings } from "./reports";
import type { Voted } from "./state";
import { BRIDGE, type BridgeState, firstState, newSeat } from "./state";

interface Bridge {
  readonly engine: Engine;
  readonly networkId: string;
  readonly l1ChainId: number;
  readonly deadlineSeconds: number;
  readonly portalVersion?: 2;
  readonly recover: Recover;
}

/** B1: so many messages of a table block, for each seat and one leaver, are read whatever the allowance is. */
const OWED_PER_SEAT = 4;
/** E11: recovering a signer with the precompile, or checking an Ed25519 signature in JavaScript. */
const SIGNATURE_WORK = 60_000;

/** The genesis of a chain with a Layer 1, as `openChain` needs it. */
export function withSettlement(genesis: EvmGenesis, engine: Engine): LoadedGenesis {
  const { networkId } = genesis;
  const { chainId: l1ChainId, deadlineSeconds, portal } = present(genesis.params.l1, "the Layer 1 of the chain");
  const terms = { networkId, l1ChainId, deadlineSeconds, ...(portal && { portalVersion: portal }) };
  const bridge = { engine, ...terms, recover: canonical(engineRecover(engine)) };
  const settlement: Settlement = {
    contracts: [{ ...PASSER, nonce: 1 }],
    first: BRIDGE.encode(firstState(present(genesis.signingKeys, "the first validator set"))),
    begin: (stored, source, nowMs) => begin(bridge, stored, source, nowMs),
    view: (stored, tableHeight) => ({ ...terms, tableHeight, ...viewOf(read(stored)) }),
  };
  return { ...genesis, settlement };
}

const decoded = new WeakMap<Bytes, BridgeState>();

function read(stored: Bytes): BridgeState {
  const state = decoded.get(stored) ?? BRIDGE.decode(stored);
  decoded.set(stored, state);
  return state;
}

function begin(bridge: Bridge, stored: Bytes, source: TableBlock, nowMs: number): Settling {
  const { engine, networkId } = bridge;
  let state = read(stored);
  let owed = OWED_PER_SEAT * (state.seats.length + 1);
  return {
    isMessage: (payload) => payload[0] === MESSAGE_TAG,
    isOwed: () => owed > 0,
    take({ id, payload }) {
      owed--;
      const message = state.onL1.isFrozen ? null : decodeMessage(networkId, payload);
      if (message === null) return 0;
      const next = withMessage(bridge, state, message, { tableId: id, height: source.height, nowMs });
      if (next === null) return 0;
      state = next;
      return SIGNATURE_WORK * (message.body.type === "binding" ? 2 : 1);
    },
    deposits: () =>
      state.waiting.map(({ deposit, tableId }) => {
        const raw = encodeDeposit(deposit);
        return { raw, hash: keccak256(raw, { as: "Hex" }), from: deposit.from, tableId };
      }),
    onIncluded(count) {
      state = withExecuted(state, count);
    },
    isFrozen: () => state.onL1.isFrozen,
    pinnedFrom: () => state.onL1.l2BlockNumber,
    end(head, headState) {
      if (source.seats !== undefined) state = withSightings(withSeats(state, source.seats, nowMs));
      if (!state.onL1.isFrozen) {
        const wanted = wantedCommittee(state, nowMs);
        state = withCommittee(state, wanted, (committee) => portalAddress({ ...bridge, committee }));
        state = withDueOutput(state, wanted, nowMs, () => ({
          l2BlockNumber: head.number,
          outputRoot: hashOfWords(0, head.stateRoot, engine.account(headState, PASSER.address).storageRoot, head.hash),
        }));
      }
      if (state === read(stored)) return stored;
      const next = BRIDGE.encode(state);
      decoded.set(next, state);
      return next;
    },
  };
}

/** Null if the message can have no effect, whichever key has signed it. */
function withMessage(
  { networkId, l1ChainId, recover }: Bridge,
  state: BridgeState,
  { body, digest, signature }: Message,
  carrier: { readonly tableId: string; readonly height: number; readonly nowMs: number },
): BridgeState | null {
  const signed = (hash: Hex, apply: (signer: Hex) => BridgeState): BridgeState => {
    const signer = recover(hash, signature);
    return signer === null ? state : apply(signer);
  };
  const { open, portal } = state;
  switch (body.type) {
    case "binding":
      if (!awaitsBinding(state, body.signingKey)) return null;
      return signed(digest(), (signer) => withBinding(state, { networkId, nowMs: carrier.nowMs }, body, signer));
    case "report":
      return signed(digest(), (signer) => withReport(state, signer, body, carrier));
    case "vote":
      if (portal === null || open?.output.number !== body.number) return null;
      return signed(outputDigest({ chainId: l1ChainId, portal: portal.address }, open.output), (signer) =>
        withVote(state, open, signer, `0x${toHex(signature)}`),
      );
    default:
      return unreachable(body);
  }
}

/** A seat that never binds a key must not hold the bridge up. Each handover costs gas, so the committee waits this long for it. */
const BINDING_MS = 30_000;

/** B2: the seats' bridge keys, and the committee that they form. */
const awaitsBinding = ({ seats }: BridgeState, signingKey: string): boolean =>
  seats.some((seat) => seat.signingKey === signingKey && seat.address === null);

function withBinding(
  state: BridgeState,
  { networkId, nowMs }: { networkId: string; nowMs: number },
  { signingKey, binding }: StateBinding,
  address: Hex,
): BridgeState {
  if (state.seats.some((seat) => seat.address === address)) return state;
  if (!verifyZip215(binding, bindingBytes(networkId, address), fromHex(signingKey))) return state;
  const seats = state.seats.map((seat) => (seat.signingKey === signingKey ? { ...seat, address } : seat));
  return { ...state, seats, changedAtMs: nowMs };
}

/** A validator that stays keeps its binding and its report, also under another seat number. */
function withSeats(state: BridgeState, { from, signingKeys }: SeatKeys, nowMs: number): BridgeState {
  const seats = signingKeys.map((key) => state.seats.find(({ signingKey }) => signingKey === key) ?? newSeat(key));
  return { ...state, from, seats, changedAtMs: nowMs };
}

/** Null while the seats form no committee. */
function wantedCommittee(state: BridgeState, nowMs: number): readonly Hex[] | null {
  const { seats, committee, changedAtMs } = state;
  const members = seats.map(({ address }) => address ?? ZERO_ADDRESS);
  if (members.length === committee.length && members.every((member, at) => member === committee[at])) return committee;
  const needed = nowMs - changedAtMs >= BINDING_MS ? quorum(seats.length) : seats.length;
  return seats.filter(({ address }) => address !== null).length >= needed ? members : null;
}

/** Forms the first committee, and notes that the seats need no handover. */
function withCommittee(
  state: BridgeState,
  wanted: readonly Hex[] | null,
  portalOf: (committee: Hex) => Hex,
): BridgeState {
  if (state.portal === null && wanted !== null) {
    const firstCommittee = committeeHash(wanted);
    const portal = { address: portalOf(firstCommittee), firstCommittee };
    return { ...state, portal, committee: wanted, settledFrom: state.from };
  }
  const isSettled = state.portal === null || wanted === state.committee;
  return isSettled && state.settledFrom !== state.from ? { ...state, settledFrom: state.from } : state;
}

// B4: when an output is due, and how the committee's votes certify it.

/** Each output costs one transaction of every seat. */
const ACTIVE_MS = 1_000;
/** Lets nodes prune, and gives a node that has loaded a snapshot a state to prove against. */
const IDLE_MS = 600_000;

/** @param describe is called only if an output is due */
function withDueOutput(
  state: BridgeState,
  wanted: readonly Hex[] | null,
  nowMs: number,
  describe: () => Pick<Output, "l2BlockNumber" | "outputRoot">,
): BridgeState {
  const { committee: members, executed: deposits, inboxHash } = state;
  if (state.portal === null || state.open !== null) return state;
  const nextMembers = wanted ?? members;
  if (nextMembers === members && nowMs - state.outputAtMs < (state.isActive ? ACTIVE_MS : IDLE_MS)) return state;
  const [number, committee, nextCommittee] = [state.outputs + 1, committeeHash(members), committeeHash(nextMembers)];
  const output = { number, ...describe(), deposits, inboxHash, committee, nextCommittee };
  const open = { output, members, nextMembers, votes: [] };
  return { ...state, open, outputs: number, outputAtMs: nowMs, isActive: false };
}

/** @param signer has signed the digest of the open output */
function withVote(state: BridgeState, open: Voted, signer: Hex, signature: Hex): BridgeState {
  const { members } = open;
  if (!members.includes(signer) || open.votes.some((vote) => vote.signer === signer)) return state;
  const votes = [...open.votes, { signer, signature }];
  votes.sort((a, b) => members.indexOf(a.signer) - members.indexOf(b.signer));
  if (votes.length < quorum(members.length)) return { ...state, open: { ...open, votes } };
  const handovers = state.certified.filter(
    ({ output }) => isHandover(output) && output.number > state.onL1.outputNumber,
  );
  return { ...state, open: null, committee: open.nextMembers, certified: [...handovers, { ...open, votes }] };
}

type Given = "networkId" | "l1ChainId" | "deadlineSeconds" | "tableHeight";

/** The bridge's state as seats, relayers and pages read it. */
const viewOf = (state: BridgeState): Omit<BridgeView, Given> => ({
  portal: state.portal?.address ?? null,
  firstCommittee: state.portal?.firstCommittee ?? null,
  committee: state.committee,
  seats: state.seats.map(({ signingKey, address, outputNumber, isFrozen, deposits, reported }) => ({
    ...{ signingKey, address },
    ...{ outputNumber, isFrozen, deposits, reported },
  })),
  accepted: acceptedCount(state),
  executed: state.executed,
  open: state.open && { output: state.open.output, signers: signersOf(state.open) },
  certified: state.certified.map((voted) => ({
    output: voted.output,
    members: voted.members,
    signers: signersOf(voted),
    signatures: concat(...voted.votes.map(({ signature }) => signature)),
  })),
  l1OutputNumber: state.onL1.outputNumber,
  isFrozen: state.onL1.isFrozen,
  settledFrom: state.onL1.isFrozen ? Number.MAX_SAFE_INTEGER : state.settledFrom,
});

const signersOf = ({ votes }: Voted) => votes.map(({ signer }) => signer);
