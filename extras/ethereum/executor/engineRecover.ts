/** Recovers the signer of a vote with the engine's precompile, which is several times faster than JavaScript. */
import type { Hex } from "ox/Hex";
import type { Recover } from "@/extras/ethereum/certificates/signatures";
import { EMPTY_ROOT } from "@/extras/ethereum/chain/header";
import type { BlockContext, Engine, State } from "@/extras/ethereum/engine/types";
import { toHex } from "@/lib/base/bytes";

const NO_STATE: State = { root: EMPTY_ROOT, reader: { get: () => undefined } };
const ECRECOVER: Hex = `0x${"1".padStart(40, "0")}`;
const CALL = { from: ECRECOVER, to: ECRECOVER, value: 0n, gas: 100_000, gasPrice: 0n };
const ANY_BLOCK: BlockContext = {
  chainId: 1,
  number: 1,
  parentHash: EMPTY_ROOT,
  coinbase: ECRECOVER,
  timestamp: 1,
  gasLimit: CALL.gas,
  baseFeePerGas: 0n,
  prevRandao: EMPTY_ROOT,
  parentBeaconBlockRoot: EMPTY_ROOT,
};

export const engineRecover =
  (engine: Engine): Recover =>
  (digest, signature) => {
    const digits = toHex(signature);
    const data: Hex = `${digest}${digits.slice(128).padStart(64, "0")}${digits.slice(0, 128)}`;
    const result = engine.call(NO_STATE, ANY_BLOCK, { ...CALL, data });
    return result.type === "success" && result.output !== "0x" ? `0x${result.output.slice(-40)}` : null;
  };
