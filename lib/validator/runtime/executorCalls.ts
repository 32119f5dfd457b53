/** E17: what the executor of the Ethereum chain asks of a validator. Without state certificates, the calls do nothing. */
import { type Bytes, fromHex } from "@/lib/base/bytes";
import { isEvmAddress } from "@/lib/protocol/chain/evmParams";
import { bindingBytes, type StateBinding } from "@/lib/protocol/chain/stateBinding";
import { ascii } from "@/lib/protocol/crypto/hash";
import { expand, extract } from "@/lib/protocol/crypto/hkdf";
import { EXECUTOR_BYTES_MAX } from "@/lib/protocol/wire/limits";
import { progressOf, type TableLink } from "@/lib/validator/port/execution";
import type { Submission, SubmitTerms } from "@/lib/validator/port/port";
import { dispatch, perform } from "./perform";
import { peersBySession } from "./tableFacts";
import type { ValidatorRuntime } from "./validatorRuntime";

export interface ExecutorCalls extends Pick<TableLink, "send" | "bind" | "report"> {
  bridgeKey(): Bytes | null;
  submit(message: Omit<Submission, "namespace">): void;
}

/** A seat repeats its messages, so they must not queue up before a full mempool. */
const MESSAGE_WAIT_MS = 2_000;

export const executorCalls = (
  runtime: ValidatorRuntime,
  submit: (tx: Submission, terms: SubmitTerms) => void,
): ExecutorCalls => ({
  send: (peers, bytes) => send(runtime, peers, bytes),
  bind: (address) => bind(runtime, address),
  bridgeKey: () => bridgeKey(runtime),
  submit({ payload, salt }) {
    const { evm } = runtime.deps.node.table.params;
    if (evm?.l1 !== undefined) submit({ namespace: evm.namespace, payload, salt }, { withinMs: MESSAGE_WAIT_MS });
  },
  report(progress) {
    if (runtime.deps.node.execution !== undefined) dispatch(runtime, { type: "executed", ...progressOf(progress) });
  },
});

const isServing = ({ alive, pause, deps }: ValidatorRuntime): boolean =>
  alive && pause === null && deps.node.core.mode.type !== "stopped" && deps.node.execution !== undefined;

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

/** B1. A browser cannot read its signing key, so the source is the VRF secret. The result is no valid key with a chance of 2⁻¹²⁸. */
function bridgeKey({ deps: { keys, formerVrfSecret, node } }: ValidatorRuntime): Bytes | null {
  const { table, sets, signingKey } = node;
  const wasSeated = sets.some(({ seats }) => seats.some((seat) => seat.signingKey === signingKey));
  const secret = wasSeated ? keys?.vrfSecret : formerVrfSecret;
  if (secret === undefined || table.params.evm?.l1 === undefined) return null;
  return bridgeKeyOf(fromHex(table.networkId), secret);
}

/** The portal knows a validator by this key, so the derivation must never change. */
export const bridgeKeyOf = (networkId: Bytes, vrfSecret: Bytes): Bytes =>
  expand(extract(networkId, [vrfSecret]), [ascii("rt/bridge-key/v1")], 32);
