/** E17: what the executor of the Ethereum chain asks of a validator. Without state certificates, the calls do nothing. */
import type { Bytes } from "@/lib/base/bytes";
import type { TableLink } from "@/lib/port/execution";
import { isEvmAddress } from "@/lib/protocol/chain/evmParams";
import { bindingBytes, type StateBinding } from "@/lib/protocol/chain/stateBinding";
import { EXECUTOR_BYTES_MAX } from "@/lib/protocol/wire/limits";
import { dispatch, perform } from "./perform";
import { peersBySession } from "./tableFacts";
import type { ValidatorRuntime } from "./validatorRuntime";

export type ExecutorCalls = Pick<TableLink, "send" | "bind" | "report">;

export const executorCalls = (runtime: ValidatorRuntime): ExecutorCalls => ({
  send: (peers, bytes) => send(runtime, peers, bytes),
  bind: (address) => bind(runtime, address),
  report({ keepFrom, isReady }) {
    if (runtime.deps.node.execution !== undefined) dispatch(runtime, { type: "executed", keepFrom, isReady });
  },
});

const isServing = ({ alive, pause, deps }: ValidatorRuntime): boolean =>
  alive && pause === null && deps.node.execution !== undefined;

function send(runtime: ValidatorRuntime, sessions: readonly string[], bytes: Bytes): void {
  if (!isServing(runtime) || bytes.length > EXECUTOR_BYTES_MAX) return;
  const peers = peersBySession(runtime.deps.node);
  const to = sessions.flatMap((session) => peers.get(session) ?? []);
  // As an effect, the message is subject to injected faults.
  if (to.length > 0) perform(runtime, { type: "send", to, message: { type: "executor", bytes } });
}

async function bind(runtime: ValidatorRuntime, address: string): Promise<StateBinding | null> {
  const { keys, node } = runtime.deps;
  const { signingKey, core, table } = node;
  if (!isServing(runtime) || keys === null || signingKey === null || core.seat === null) return null;
  if (!isEvmAddress(address)) return null;
  return { signingKey, binding: await keys.signing.sign(bindingBytes(table.networkId, address)) };
}
