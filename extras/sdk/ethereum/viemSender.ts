/**
 * Sends signed Ethereum transactions in envelopes (E10). The gateway's pool never sees them, so this file does the pool's
 * work. A transaction that is opened and then skipped is public, so each one is sealed only when it would be executed: after
 * its sender's earlier nonces, and with enough funds.
 */

import {
  type EIP1193RequestFn,
  type Hex,
  hexToBytes,
  keccak256,
  numberToHex,
  type PublicRpcSchema,
  parseTransaction,
  type RpcTransactionReceipt,
  recoverTransactionAddress,
  type TransactionSerialized,
} from "viem";
import type { Client } from "@/extras/sdk/api";
import { hasCode, pauseOrAbort } from "@/extras/sdk/retry";
import { doubled } from "@/lib/base/doubled";
import { untilAborted } from "@/lib/client/abort";
import { RoundtableError } from "@/lib/client/error";
import { CHAIN_ENDED } from "@/lib/protocol/chain/bridgeEnded";
import { evmOf } from "./viemEndpoint";

type Rpc = EIP1193RequestFn<
  [
    ...PublicRpcSchema,
    { Method: "roundtable_settledHeight"; Parameters?: undefined; ReturnType: Hex },
    { Method: "roundtable_getBridge"; Parameters?: undefined; ReturnType: { isFrozen: boolean } | null },
  ]
>;

interface Sending {
  readonly client: Client;
  readonly rpc: Rpc;
  /** The transactions under way, by {@link keyOf}. */
  readonly flights: Map<string, Promise<RpcTransactionReceipt>>;
  readonly raw: TransactionSerialized;
  readonly from: Hex;
  readonly nonce: number;
  readonly waitMs: number;
  readonly signal: AbortSignal | undefined;
}

const WAIT_MS = 60_000;
/** Between two requests of a wait: first, and at most. */
const POLL_MS = [25, 500] as const;

const keyOf = (from: Hex, nonce: number): string => `${from.toLowerCase()} ${nonce}`;

export function createSender(client: Client, rpc: Rpc, timeoutMs = WAIT_MS) {
  const flights: Sending["flights"] = new Map();
  const rpcUntil = (signal?: AbortSignal) => ((request: Parameters<Rpc>[0]) => rpc(request, { signal })) as Rpc;
  return {
    /** Resolves when the transaction is in a block. */
    async send(raw: TransactionSerialized, waitMs?: number, signal?: AbortSignal): Promise<RpcTransactionReceipt> {
      const { nonce = 0 } = parseTransaction(raw);
      const from = await recoverTransactionAddress({ serializedTransaction: raw });
      const key = keyOf(from, nonce);
      if (flights.has(key))
        throw notSent(`another sealed transaction uses nonce ${nonce}; for concurrent sends, use viem's nonceManager`);
      const sending = { client, rpc: rpcUntil(signal), flights, raw, from, nonce, signal };
      const flight = untilAborted(signal, () => execute({ ...sending, waitMs: Number(waitMs) || timeoutMs }));
      flights.set(key, flight);
      return flight.finally(() => flights.delete(key));
    },
    /** The gateway's pending nonce, raised past the sealed transactions that are under way. */
    async pendingNonce(from: Hex, signal?: AbortSignal): Promise<Hex> {
      // A transaction may be executed while the gateway's response is on its way.
      const before = new Set(flights.keys());
      let nonce = Number(await rpc({ method: "eth_getTransactionCount", params: [from, "pending"] }, { signal }));
      while (before.has(keyOf(from, nonce)) || flights.has(keyOf(from, nonce))) nonce++;
      return numberToHex(nonce);
    },
  };
}

async function execute(sending: Sending): Promise<RpcTransactionReceipt> {
  const evm = evmOf(await sending.client.getTable({ signal: sending.signal }));
  if (evm.l1 === undefined) return sealAndWait(sending, evm);
  const isFrozen = async () => (await sending.rpc({ method: "roundtable_getBridge" }))?.isFrozen === true;
  if (await isFrozen()) throw new RoundtableError(CHAIN_ENDED.code, CHAIN_ENDED.detail);
  return sealAndWait(sending, evm).catch(async (error: unknown) => {
    if (hasCode(error, "pruned") || !(await isFrozen().catch(() => false))) throw error;
    // After a timeout, the transaction may be in one of the last blocks.
    const hash = keccak256(sending.raw);
    const receipt = await sending.rpc({ method: "eth_getTransactionReceipt", params: [hash] });
    if (receipt !== null) return receipt;
    throw new RoundtableError(CHAIN_ENDED.code, `${hash} was not executed, but may be public: ${CHAIN_ENDED.detail}`);
  });
}

async function sealAndWait(
  sending: Sending,
  { namespace, rules }: ReturnType<typeof evmOf>,
): Promise<RpcTransactionReceipt> {
  const { client, rpc, raw, waitMs, signal } = sending;
  await awaitTurn(sending);
  await checkExecutable(sending);
  const hash = keccak256(raw);
  const { id } = await client.submitSealed(hexToBytes(raw), namespace, undefined, { signal });
  const opening = await client.waitForOpening({ id, timeoutMs: waitMs, signal });
  if (opening.type === "void")
    throw new RoundtableError("void", `the envelope of ${hash} is void (${opening.reason}), so nothing was executed`);
  const { height } = opening.receipt;
  if (!(await poll(sending, async () => Number(await rpc({ method: "roundtable_settledHeight" })) >= height)))
    throw new RoundtableError(
      "timeout",
      `the gateway has not executed ${hash} after ${waitMs} ms, but may still`,
      true,
    );
  const receipt = await rpc({ method: "eth_getTransactionReceipt", params: [hash] });
  if (receipt !== null) return receipt;
  const earliest = rules === 2 ? await rpc({ method: "eth_getBlockByNumber", params: ["earliest", false] }) : null;
  if (Number(Object(earliest).tableHeight) >= height)
    throw new RoundtableError(
      "pruned",
      `the gateway has started from a later snapshot, and cannot tell whether ${hash} was executed; check the sender's nonce`,
    );
  throw new RoundtableError(
    "skipped",
    rules === 2
      ? `the chain skipped ${hash}, and will never execute it; its content is now public, and a retry needs other bytes`
      : `the chain skipped ${hash}; it is now public, and any reader can submit it again`,
  );
}

/** Resolves when the transaction's nonce is the sender's next one. */
async function awaitTurn(sending: Sending): Promise<void> {
  const { rpc, flights, from, nonce, waitMs } = sending;
  const earlier = () =>
    flights.get(keyOf(from, nonce - 1))?.catch((error: unknown) => {
      // An aborted transaction may have been sent, and the nonce will show that.
      if (hasCode(error, "aborted")) return;
      throw notSent(`the transaction with nonce ${nonce - 1} has failed`);
    });
  // The time limit begins afterwards, so that it does not bound the length of a series.
  await earlier();
  const isTurn = await poll(sending, async () => {
    await earlier();
    const next = Number(await rpc({ method: "eth_getTransactionCount", params: [from, "latest"] }));
    if (next > nonce) throw notSent(`nonce too low: next nonce ${next}, tx nonce ${nonce}`);
    return next === nonce;
  });
  if (!isTurn) throw notSent(`no transaction with nonce ${nonce - 1} was executed within ${waitMs} ms`);
}

/** The texts are geth's, from which viem makes its typed errors. */
async function checkExecutable({ rpc, raw, from }: Sending): Promise<void> {
  const { chainId, gas = 0n, value = 0n, gasPrice = 0n, maxFeePerGas = gasPrice } = parseTransaction(raw);
  const [ownId, balance, { baseFeePerGas }] = await Promise.all([
    rpc({ method: "eth_chainId" }),
    rpc({ method: "eth_getBalance", params: [from, "latest"] }),
    rpc({ method: "eth_feeHistory", params: ["0x1", "latest", []] }),
  ]);
  if (chainId !== Number(ownId)) throw notSent(`got chain ID ${chainId}, want ${Number(ownId)}`);
  if (maxFeePerGas < BigInt(baseFeePerGas.at(-1) ?? 0)) throw notSent("max fee per gas less than block base fee");
  if (BigInt(balance) < value + gas * maxFeePerGas) throw notSent("insufficient funds for gas * price + value");
}

/** False if the condition is not met in time. */
async function poll({ waitMs, signal }: Sending, isMet: () => Promise<boolean>): Promise<boolean> {
  const untilMs = Date.now() + waitMs;
  for (let pauseMs: number = POLL_MS[0]; !(await isMet()); pauseMs = doubled(pauseMs, POLL_MS[1])) {
    if (Date.now() >= untilMs) return false;
    await pauseOrAbort(pauseMs, signal);
  }
  return true;
}

const notSent = (detail: string): RoundtableError => new RoundtableError("not-sent", detail);
