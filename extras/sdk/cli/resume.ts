/**
 * Checks for `submit --resume` that the table has an earlier run with the same salts. Without such a run, a changed first
 * line, a forgotten `--salt` or a pruned archive would make every line new.
 */
import type { Client } from "@/extras/sdk/api";
import { adviceOnUnknown } from "@/extras/sdk/transactions";
import { FirstLineError } from "@/lib/cli/firstLine";
import { formerSalt, type SaltedLine } from "@/lib/cli/salts";
import { transactionOf } from "@/lib/client/arguments";
import type { TransactionState } from "@/lib/client/values";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { PARAMS } from "@/lib/protocol/chain/params";
import { txIdOf } from "@/lib/protocol/chain/transaction";

/** Yields the lines unchanged. @throws FirstLineError in place of a line that might be ordered twice */
export async function* resumed(
  lines: AsyncIterable<SaltedLine>,
  namespace: number,
  client: Pick<Client, "getTable" | "getTransaction">,
): AsyncGenerator<SaltedLine> {
  async function stateOf({ bytes }: SaltedLine, salt: Uint8Array): Promise<TransactionState> {
    const { networkId } = await client.getTable();
    const id = txIdOf(networkId as NetworkId, transactionOf({ payload: bytes, namespace, salt }));
    return client.getTransaction({ id });
  }
  const has = async (line: SaltedLine, salt: Uint8Array) => (await stateOf(line, salt)).type !== "unknown";
  /** Set until the second line has been checked. */
  let first: SaltedLine | null = null;
  for await (const line of lines) {
    // Any other line has no ID, and will be refused.
    const hasId = line.length > 0 && line.length <= PARAMS.maxTxBytes.max;
    if (hasId && line.isFirst) {
      const state = await stateOf(line, line.salt);
      if (state.type === "unknown") throw new FirstLineError(noEarlierRun(state.first));
      first = line;
    } else if (hasId && first !== null) {
      if (!(await has(line, line.salt)) && (await has(line, formerSalt(first, line))))
        throw new FirstLineError(FORMER_RUN);
      first = null;
    }
    yield line;
  }
}

const noEarlierRun = (first: number | undefined): string =>
  first === undefined
    ? "Nothing was submitted: the gateway does not know the first line, so there is no run to resume. " +
      "Use the first line, --namespace and --salt of the earlier run. If that run submitted nothing, omit --resume."
    : `Nothing was submitted: --resume needs the first line of the earlier run, but ${adviceOnUnknown(first)}.`;

const FORMER_RUN =
  "No line was added: the table has the second line with the salt of a release before 3.0.0. " +
  "If such a release began this input, finish it with that release. Otherwise submit the input from its second line on, with a new --salt.";
