/** The L1's side of `roundtable devnet --l1`: funds the accounts, runs the relayer, and deposits. A restart continues where the L1 is. */
import { keccak256 } from "ox/Hash";
import { fromNumber, fromString, type Hex } from "ox/Hex";
import type { BridgeView } from "@/extras/bridge/format/view";
import { type Call, checkL1, httpCall, isVerdict } from "@/extras/bridge/l1/call";
import { readStatus } from "@/extras/bridge/l1/read";
import { startRelayer } from "@/extras/bridge/relayer/relayer";
import { deposit } from "@/extras/bridge/user/actions";
import { addressOf, quantity, receiptOf, send } from "@/extras/bridge/user/sender";
import { STEP_MS_MAX, until } from "@/extras/devnet/cli/startWaits";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import type { Log } from "@/lib/cli/log";
import { DEPOSIT_ETHER } from "./ethereum";

const ETHER = 10n ** 18n;
/** Accounts of their own, so that the ten keep their nonces on both chains. Their keys are as public. */
const [PAYER, RELAYER] = [keccak256(fromString("devnet payer")), keccak256(fromString("devnet relayer"))];
const ZERO_ADDRESS: Hex = `0x${"00".repeat(20)}`;

/** @throws Error with the cause if the endpoint does not answer, serves the mainnet, or serves another chain than `wanted` */
export async function chainIdAt(url: string, wanted?: number): Promise<number> {
  const l1 = httpCall(url, STEP_MS_MAX);
  const chainId = wanted ?? Number(await l1("eth_chainId"));
  await checkL1(l1, chainId);
  return chainId;
}

/** `ready` resolves to the portal's address when the ten accounts have ether on both chains, and is rejected with the cause. */
export function startBridge(urls: { readonly l1: string; readonly l2: string }, log: Log) {
  const closing = new AbortController();
  const { signal } = closing;
  const l1 = patient(httpCall(urls.l1, STEP_MS_MAX), signal);
  const l2 = patient(httpCall(urls.l2, STEP_MS_MAX), signal);
  let relayer: ReturnType<typeof startRelayer> | undefined;
  let error: string | undefined;
  const bridge = () => l2("roundtable_getBridge") as Promise<BridgeView>;

  async function start(): Promise<Hex> {
    const portal = await until("the first committee", async () => (await bridge()).portal, signal);
    const { executed } = await bridge();
    const status = await readStatus(l1, portal);
    const deposited = status?.depositCount ?? 0;
    if (executed > deposited)
      throw new Error("The L1 has lost the table's deposits. Restore the L1, or choose another folder with --data.");
    if (status?.frozen) log("warn", "The portal is frozen, so the Ethereum chain makes no further blocks.");
    const owed = status?.frozen ? [] : DEVELOPMENT_ACCOUNTS.slice(deposited);
    await fund(l1, owed.length, (hash) => until("a payment on the L1", () => receiptOf(l1, hash), signal));
    if (signal.aborted) return portal;
    relayer = startRelayer({
      // The relayer repeats its work itself.
      ...{ l1: httpCall(urls.l1), l2: httpCall(urls.l2), privateKey: RELAYER },
      onStatus(now) {
        if (now.error !== null && now.error.reason !== error) log("warn", `Relayer: ${now.error.detail}`);
        error = now.error?.reason;
      },
    });
    await until("the portal's deployment", () => readStatus(l1, portal), signal);
    for (const { address: to } of owed) await send(l1, PAYER, deposit(portal, { to, value: DEPOSIT_ETHER * ETHER }));
    if (owed.length > 0)
      await until("the deposits", async () => (await bridge()).executed >= deposited + owed.length, signal);
    // The SDK names the portal only from then on.
    if (!status?.frozen) await until("the first output", async () => (await bridge()).l1OutputNumber > 0, signal);
    return portal;
  }

  return {
    ready: start(),
    async close(): Promise<void> {
      closing.abort();
      await relayer?.close();
    },
  };
}

/** Repeats a read until the endpoint gives a result or a definite refusal. A payment is sent once, because it may have arrived. */
export const patient =
  (call: Call, signal: AbortSignal): Call =>
  async (method, params) => {
    if (method.startsWith("eth_send")) return call(method, params);
    const attempt = async () => {
      const response = call(method, params);
      await response.catch((error) => (isVerdict(error) ? undefined : Promise.reject(error)));
      return { response };
    };
    return (await until(`a response to ${method}`, attempt, signal)).response;
  };

/** Gives the payer what it needs for this many deposits, and has it pay each account that has less than half of its due. */
async function fund(l1: Call, deposits: number, untilMined: (hash: Hex) => Promise<unknown>): Promise<void> {
  const balanceOf = (address: Hex) => quantity(l1, "eth_getBalance", address, "latest");
  const dues: (readonly [Hex, bigint])[] = [[addressOf(RELAYER), 10n]];
  // viem estimates a withdrawal on the L1, from the zero address and with the withdrawal's value.
  if (deposits > 0) dues.push([ZERO_ADDRESS, 10n * DEPOSIT_ETHER]);
  if (deposits > 0) dues.push(...DEVELOPMENT_ACCOUNTS.map(({ address }) => [address, 2n * DEPOSIT_ETHER] as const));
  const payments: { to: Hex; value: bigint }[] = [];
  for (const [to, ether] of dues)
    if (2n * (await balanceOf(to)) < ether * ETHER) payments.push({ to, value: ether * ETHER });
  if (payments.length + deposits === 0) return;

  const payer = addressOf(PAYER);
  // One ether is for the fees.
  const needed = payments.reduce((sum, { value }) => sum + value, (BigInt(deposits) * DEPOSIT_ETHER + 1n) * ETHER);
  const lacking = needed - (await balanceOf(payer));
  if (lacking > 0n) {
    const unlocked = (await l1("eth_accounts").catch(() => [])) as Hex[];
    const balances = await Promise.all(unlocked.map(balanceOf));
    const from = unlocked.findLast((_, at) => (balances[at] ?? 0n) > lacking + ETHER);
    if (from === undefined)
      throw new Error(
        `The L1 has no unlocked account that can pay. Send ${(lacking + ETHER - 1n) / ETHER} test ether to ${payer}, and start again.`,
      );
    await untilMined((await l1("eth_sendTransaction", [{ from, to: payer, value: fromNumber(lacking) }])) as Hex);
  }
  let last: Hex | undefined;
  for (const payment of payments) last = await send(l1, PAYER, payment);
  if (last !== undefined) await untilMined(last);
}
