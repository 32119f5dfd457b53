/** B2: proves the portal's address. It is part of the bridge's state, which a quorum signs with the remainder (E16). */
import type { Hex } from "ox/Hex";
import { BRIDGE } from "@/extras/bridge/chain/state";
import type { SignedState } from "@/extras/ethereum/certificates/format";
import { chainIdOf } from "@/extras/ethereum/chain/chainId";
import { isPieceOf, keyOf, PIECE } from "@/extras/ethereum/snapshot/pieces";
import { REMAINDER, slicesOf } from "@/extras/ethereum/snapshot/remainder";
import type { ClientOptions } from "@/extras/sdk/api";
import { type Connection, connect } from "@/extras/sdk/connection";
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import type { CallOptions } from "@/lib/client/options";
import { noEthereum, notProven } from "@/lib/client/refusals";
import { HASH_BYTES } from "@/lib/protocol/crypto/hash";
import { list } from "@/lib/protocol/lightClient/forms";
import { followCertificates } from "./certified";
import { type Ask, createAsk, dataForm } from "./gateway";

const POLL_MS = 300;
/** On a local L1, the validators have seen a new portal after this time. On a public one, that takes minutes. */
const WAIT_MS = 5_000;

export interface PortalNames {
  /** Null until a quorum has seen the portal on the L1, because a payment to its address could be lost before that. */
  readonly proven: Hex | null;
  /** What the gateway says. */
  readonly claimed: string | null;
}

/**
 * A certificate of any age will do: the address never changes, and users need it most when the table has stopped.
 * @throws RoundtableError `not-proven` for a false answer
 */
export async function provePortal(options: ClientOptions & CallOptions): Promise<PortalNames> {
  const connection = connect(options);
  return connection.calls.run(options, () => awaitPortal(connection));
}

async function awaitPortal(connection: Connection): Promise<PortalNames> {
  const opened = await connection.verifyTable();
  const { networkId, params } = opened.table;
  if (params.evm === undefined) throw noEthereum();
  const ask = createAsk(connection);
  const ages = { headAgeMaxMs: Number.POSITIVE_INFINITY, stateAgeMaxMs: null };
  const follower = followCertificates({
    ...connection,
    ...opened,
    ...ages,
    ask,
    chainId: chainIdOf(networkId, params.evm),
  });
  for (const startMs = Date.now(); ; await connection.transport.pause(POLL_MS)) {
    const { portal, l1OutputNumber, isFrozen } = await ask(Object, "roundtable_getBridge");
    const claimed = typeof portal === "string" && /^0x[\da-f]{40}$/i.test(portal) ? portal : null;
    const isSeen = l1OutputNumber > 0 || isFrozen === true;
    if (isSeen) await follower.refresh();
    const state = follower.known()?.state;
    const stored = state && (await remainderOf(ask, state))?.bridge;
    const bridge = stored ? BRIDGE.decode(stored) : null;
    if (bridge?.portal && (bridge.onL1.outputNumber > 0 || bridge.onL1.isFrozen))
      return { proven: bridge.portal.address, claimed };
    // The certificate follows the gateway's own state by a moment.
    const waitMs = Math.min(connection.timeoutMs, isSeen ? Number.POSITIVE_INFINITY : WAIT_MS);
    if (Date.now() >= startMs + waitMs) return { proven: null, claimed };
  }
}

/** Null if the gateway has dropped that state for a newer one. */
async function remainderOf(ask: Ask, { tableHeight, remainderHash }: SignedState) {
  async function piece(key: Bytes): Promise<Bytes | null> {
    const [given] = await ask(list(1, dataForm), "roundtable_getPieces", tableHeight, [`0x${toHex(key)}`]);
    const value = given === undefined ? null : fromHex(given.slice(2));
    if (value !== null && !isPieceOf(key, value)) throw notProven("the gateway has sent a false piece of the state");
    return value;
  }
  const index = await piece(keyOf(PIECE.index, remainderHash));
  if (index === null) return null;
  const parts: Bytes[] = [];
  for (const hash of slicesOf(index, HASH_BYTES)) {
    const part = await piece(keyOf(PIECE.part, hash));
    if (part === null) return null;
    parts.push(part);
  }
  return REMAINDER.decode(concatBytes(...parts));
}
