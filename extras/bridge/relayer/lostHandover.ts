/**
 * B4: the L2 forgets a handover once a quorum has seen it on the L1. If a reorg then drops it, the portal takes none of the outputs
 * that the L2 still has. An endpoint that lags shows the same portal, but only in blocks from before the relayer saw the gap.
 */
import { fromNumber, type Hex } from "ox/Hex";
import type { BridgeView } from "@/extras/bridge/format/view";
import type { Call } from "@/extras/bridge/l1/call";
import type { PortalStatus } from "@/extras/bridge/l1/read";
import { RelayerError } from "./error";

/** This machine's clock may be behind the L1's by this much. */
const CLOCK_SLACK_SECONDS = 60;

/** The returned function takes the portal at the L1 block `block`, and rejects if the portal lacks a forgotten handover. */
export function createHandoverCheck(l1: Call) {
  let gap: { readonly committee: Hex; readonly seenSeconds: number; isLost: boolean } | null = null;
  return async (bridge: BridgeView, { outputNumber, committee }: PortalStatus, block: number): Promise<void> => {
    const next = bridge.certified.find(({ output }) => output.number > outputNumber);
    if (next === undefined || next.output.committee === committee) {
      gap = null;
      return;
    }
    if (gap?.committee !== committee) gap = { committee, seenSeconds: Date.now() / 1_000, isLost: false };
    gap.isLost ||= (await timeOf(l1, block)) > gap.seenSeconds + CLOCK_SLACK_SECONDS;
    const seen = `validators have seen output ${bridge.l1OutputNumber}`;
    if (!gap.isLost)
      throw new RelayerError(
        "l1",
        `The L1 endpoint seems to lag: its block ${block} has output ${outputNumber}, but the ${seen}. The relayer waits for newer blocks.`,
      );
    throw new RelayerError(
      "lost-handover",
      `The L1 has lost a handover to a new committee, probably in a reorg below the validators' --l1-depth. The portal is at output ${outputNumber}, although the ${seen}, and the L2 no longer keeps the handover. The portal takes no output until it has that handover again. In the relayers' logs, find each "handover" after output ${outputNumber}, and send its data to ${bridge.portal} from another account, oldest first. If that fails, users must freeze the portal and escape. Every server has the steps at ${STEPS_PAGE}`,
    );
  };
}

const STEPS_PAGE = "/docs/extras/bridge#the-layer-1-has-lost-a-handover";

/** 0 if the node that answers lacks the block. */
async function timeOf(l1: Call, block: number): Promise<number> {
  const header = (await l1("eth_getBlockByNumber", [fromNumber(block), false])) as { timestamp: Hex } | null;
  return Number(header?.timestamp ?? 0);
}
