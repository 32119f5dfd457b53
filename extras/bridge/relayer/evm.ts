/** Checks that the L1's EVM can run the portal. The deployment itself also succeeds where deposits would fail. */
import { NOT_ON_ARBITRUM } from "@/extras/bridge/format/view";
import { type Call, isVerdict } from "@/extras/bridge/l1/call";
import { RelayerError } from "./error";

/** Every chain with Arbitrum's software has code at this address. */
const ARB_SYS = "0x0000000000000000000000000000000000000064";
/** MCOPY(0, 0, 0) and TLOAD(0). A header would not tell, because some chains have these instructions without blobs. */
const CANCUN_CODE = "0x5f5f5f5e5f5c";
const STOP = "0x00";

/** @throws RelayerError if it cannot */
export async function checkEvm(l1: Call): Promise<void> {
  if ((await l1("eth_getCode", [ARB_SYS, "latest"])) !== "0x") throw unfit(NOT_ON_ARBITRUM);
  // An endpoint may refuse all calls without a recipient, or one call by chance. Neither says anything about the EVM.
  if (!(await runs(l1, CANCUN_CODE)) && (await runs(l1, STOP)) && !(await runs(l1, CANCUN_CODE)))
    throw unfit("the L1 lacks the instructions of the Cancun upgrade, so deposits would fail");
}

const unfit = (cause: string) => new RelayerError("wrong-chain", `The relayer deploys no portal, because ${cause}.`);

const runs = (l1: Call, data: string): Promise<boolean> =>
  l1("eth_call", [{ data }, "latest"]).then(
    () => true,
    (error: unknown) => (isVerdict(error) ? false : Promise.reject(error)),
  );
