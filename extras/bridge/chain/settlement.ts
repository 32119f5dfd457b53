/** Connects the bridge's rules to the derivation: reads each table block's messages, and hands out deposits. */
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import { encodeDeposit } from "@/extras/bridge/format/deposit";
import { decodeMessage, MESSAGE_TAG, type Message } from "@/extras/bridge/format/messages";
import { outputDigest } from "@/extras/bridge/format/output";
import { hashOfWords } from "@/extras/bridge/format/parts";
import { PASSER } from "@/extras/bridge/portal/passer";
import { portalAddress } from "@/extras/bridge/portal/portal";
import { canonical, type Recover } from "@/extras/ethereum/certificates/signatures";
import type { EvmGenesis, LoadedGenesis, Settlement, Settling, TableBlock } from "@/extras/ethereum/chain/types";
import type { Engine } from "@/extras/ethereum/engine/types";
import { engineRecover } from "@/extras/ethereum/executor/engineRecover";
import { present, unreachable } from "@/lib/base/assert";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { awaitsBinding, wantedCommittee, withBinding, withCommittee, withSeats } from "./committee";
import { withDueOutput, withVote } from "./outputs";
import { withExecuted, withReport, withSightings } from "./reports";
import { BRIDGE, type BridgeState, firstState } from "./state";
import { viewOf } from "./view";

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
