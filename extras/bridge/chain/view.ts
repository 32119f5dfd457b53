/** The bridge's state as seats, relayers and pages read it. */
import { concat } from "ox/Hex";
import type { BridgeView } from "@/extras/bridge/format/view";
import { acceptedCount } from "./reports";
import type { BridgeState, Voted } from "./state";

type Given = "networkId" | "l1ChainId" | "deadlineSeconds" | "tableHeight";

export const viewOf = (state: BridgeState): Omit<BridgeView, Given> => ({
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
