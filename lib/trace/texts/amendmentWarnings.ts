/** P40: what an operator must know about an amendment, beyond its old and new values. The page and the commands share it. */
import { countOf } from "@/lib/base/format";
import { BLOCK_TXS_LOW, EVM_DRIFT_MS_MAX } from "@/lib/protocol/chain/harm";
import type { ParamChange } from "@/lib/trace/paramChanges";

/** Each warning is one sentence that starts with "Warning:". */
export const amendmentWarnings = (changes: readonly ParamChange[]): readonly string[] =>
  changes.flatMap(valueWarnings).flatMap((warning) => (warning ? [`Warning: ${warning}.`] : []));

const STOPS = "which can all but stop the table";

function valueWarnings({ name, before, after }: ParamChange): readonly (string | false)[] {
  const fallsBelow = (limit: number) => Number(after) < Math.min(limit, Number(before));
  const risesAbove = (limit: number) => Number(after) > Math.max(limit, Number(before));
  switch (name) {
    case "roundMs":
      return [
        fallsBelow(500) && `such short rounds time out between distant validators, ${STOPS}`,
        risesAbove(30_000) && `each round of an absent proposer then takes ${after} ms, ${STOPS}`,
      ];
    case "clearingMs":
      return [risesAbove(5_000) && `every block then waits ${after} ms, ${STOPS}`];
    case "idleMs":
      return [risesAbove(15_000) && `an empty block then takes ${after} ms, and the next amendment may need several`];
    case "maxDriftMs":
      return [
        fallsBelow(2_000) && `validators then reject a proposer whose clock is ${after} ms ahead, ${STOPS}`,
        risesAbove(EVM_DRIFT_MS_MAX) && `one proposer can then put the table's time ${after} ms ahead`,
      ];
    case "maxBlockTxs":
      return [fallsBelow(BLOCK_TXS_LOW) && `a block then holds ${countOf(Number(after), "transaction")}, ${STOPS}`];
    case "maxBlockBytes":
      return [fallsBelow(32_768) && `a block then holds only ${after} bytes, ${STOPS}`];
    case "maxTxBytes":
      return [`this cannot be undone: neither maxTxBytes nor maxBlockBytes can ever be below ${after} again`];
    case "sealedMax":
      return [
        before === "0" && "this cannot be undone: sealing stays on, and the table must keep four seats",
        fallsBelow(8) && `a block then holds only ${countOf(Number(after), "sealed transaction")}`,
      ];
    case "submitters":
    case "readers": {
      const verb = name === "readers" ? "read" : "submit";
      return [
        after === "listed" && `only validators and listed keys can ${verb} afterwards, so list your gateways' keys`,
        after === "any" && `every peer can ${verb} afterwards, also with a revoked key`,
      ];
    }
    case "evm.rules":
      return ["this cannot be undone: the Ethereum chain keeps the second rules"];
    case "evm.faucet":
      return [after === "true" && "this cannot be undone: ether from the faucet stays when the faucet is turned off"];
    case "evm.gasLimit":
      return [fallsBelow(2 ** 24) && `the chain then skips every transaction with a gas limit above ${after}`];
    case "evm.workPerSecond":
      return [risesAbove(50_000_000) && "a busy chain can then need more than one CPU core, so that nodes fall behind"];
    default:
      return [];
  }
}
