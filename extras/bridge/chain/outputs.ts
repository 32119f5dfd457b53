/** B4: when an output is due, and how the committee's votes certify it. */
import type { Hex } from "ox/Hex";
import { committeeHash, isHandover, type Output } from "@/extras/bridge/format/output";
import { quorum } from "@/lib/protocol/chain/quorum";
import type { BridgeState, Voted } from "./state";

/** Each output costs one transaction of every seat. */
const ACTIVE_MS = 1_000;
/** Lets nodes prune, and gives a node that has loaded a snapshot a state to prove against. */
const IDLE_MS = 600_000;

/** @param describe is called only if an output is due */
export function withDueOutput(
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
export function withVote(state: BridgeState, open: Voted, signer: Hex, signature: Hex): BridgeState {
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
