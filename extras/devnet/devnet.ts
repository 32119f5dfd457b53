/** The devnet that a test holds. The faults themselves are in the devnet's process (extras/devnet/cli). */
import type { Announcement } from "@/extras/devnet/cli/announcement";
import type { FailedRound, FailRoundOptions } from "@/lib/scenarios/driver/failDuring";
import { failRound, type RoundStep } from "@/lib/scenarios/driver/failRound";
import type { Round } from "@/lib/scenarios/driver/rounds";
import { sleep } from "@/lib/scenarios/driver/sleep";
import { injectAll, partition, type Several, type Validator } from "@/lib/scenarios/driver/validator";
import { type Command, startCommand } from "./command";
import { callRpc, requestJson, validatorsOf } from "./control";
import { type DevnetOptions, devnetArgs } from "./options";

export type Outage = "refuse" | "hang" | "lose-response" | 429 | 503;

export interface Devnet<Seats extends number = number>
  extends Pick<Announcement, "url" | "link" | "api" | "networkId" | "code">,
    AsyncDisposable {
  /** In the order of their seats. */
  readonly validators: Several<Validator, Seats>;
  /** Nothing becomes final. Reads work, and a send returns its hash at once. */
  stall(): Promise<void>;
  /** Each transaction becomes final about that much later. */
  lag(delayMs: number): Promise<void>;
  /** Makes requests to JSON-RPC and `/api/v1` fail, and closes their open sockets and streams. `"refuse"` closes the connection, `"hang"` does not answer, `"lose-response"` performs a submission and drops the answer while reads work, and 429 and 503 are HTTP statuses. */
  outage(kind: Outage): Promise<void>;
  /** Leaves each validator only the links within its group. The gateway, and so every client, stays with the first group. */
  partition(...groups: readonly (readonly Validator[])[]): Promise<void>;
  /** Makes one round fail at the step `"commit"`, `"propose"` or `"sign"`, and resolves to that round. With `during`, the round fails while the transaction of that action waits. Rejects with the cause if no round fails for that reason. Needs at least four seats. Without options, the result is a plain `Round`. */
  failRound(step: RoundStep, options: FailRoundOptions): Promise<FailedRound>;
  failRound(step: RoundStep): Promise<Round>;
  /** Stops all processes, and starts them with the same port, chain and pending transactions. A stall, a lag, an outage and the censorship of `from` or `to` stay in force. Other faults end. */
  restart(): Promise<void>;
  /** Resumes all validators, and ends all faults. Resolves when the chain works again. */
  heal(): Promise<void>;
  /** Call this between tests that share a devnet. Heals, waits for the pending transactions, and drops those that cannot execute because of a missing nonce or a low fee cap. The chain keeps its state and its time. Resolves to false if it gives up waiting, for example because an app keeps submitting. */
  settle(): Promise<boolean>;
  /** Resolves when all processes have ended, and a temporary folder is deleted. `await using` calls it too. */
  stop(): Promise<void>;
}

export interface EvmDevnet<Seats extends number = number> extends Devnet<Seats>, Pick<Announcement, "l1"> {
  /** The URL of the JSON-RPC endpoint. */
  readonly rpc: string;
  readonly chainId: number;
  /** Funded accounts, whose keys are public. */
  readonly accounts: Several<NonNullable<Announcement["accounts"]>[number], 10>;
  /** The transactions from or to this account stay pending, and others are not delayed. With a bare address, every validator leaves out the transactions that name it as recipient or in their data. Each bare address adds to the earlier ones. */
  censor(target: { readonly from: string } | { readonly to: string } | string): Promise<void>;
}

/** A devnet that its owner can stop, and whose log it can read, also before it is ready. */
export interface Launched extends Pick<Command, "log" | "stop" | "isStopped"> {
  readonly ready: Promise<Devnet>;
}

export function launchDevnet(options: DevnetOptions = {}): Launched {
  const args = devnetArgs(options);
  const env = { ...options.env, ...(options.port !== undefined && { PORT: String(options.port) }) };
  const command = startCommand("devnet", args, /^\{"url"/, env);
  const ready = devnetOf(command).catch(async (error) => {
    await command.stop();
    throw error;
  });
  return { ...command, ready };
}

async function devnetOf(command: Command): Promise<Devnet> {
  const announced: Announcement = JSON.parse(await command.ready);
  let restarting: Promise<unknown> = Promise.resolve();
  const validators = await validatorsOf(announced, () => restarting.catch(() => undefined));
  let last: Promise<unknown> = Promise.resolve();
  /** A call during a restart waits for it. After `stop`, the port may belong to another devnet. */
  function inTurn<T>(act: () => Promise<T>): Promise<T> {
    const done = last.then(() =>
      command.isStopped() ? Promise.reject(new Error("The devnet has been stopped.")) : act(),
    );
    last = done.catch(() => undefined);
    return done;
  }
  const call = (method: string, ...params: unknown[]) =>
    inTurn(async () => void (await callRpc(announced.url, method, params)));
  async function restart(): Promise<void> {
    const faults = JSON.stringify(await callRpc(announced.url, "roundtable_faults"));
    const line = await command.restart([`--port=${new URL(announced.url).port || 80}`, `--faults=${faults}`]);
    if (JSON.parse(line).networkId !== announced.networkId)
      throw new Error(`The devnet has not stopped cleanly, and has lost its chain:\n${command.log()}`);
  }
  const censor: EvmDevnet["censor"] = (target) =>
    typeof target === "string" ? inTurn(() => leaveOut(validators, target)) : call("roundtable_censor", target);
  return {
    ...announced,
    ...(announced.rpc !== undefined && { censor }),
    validators,
    stall: () => call("roundtable_stall"),
    lag: (delayMs) => call("roundtable_lag", delayMs),
    outage: (kind) => call("roundtable_outage", kind),
    heal: () => call("roundtable_heal"),
    settle: () => inTurn(() => callRpc(announced.url, "roundtable_heal").then(() => settle(announced, validators))),
    partition: (...groups) => inTurn(() => partition(...groups)),
    failRound: ((step: RoundStep, options?: FailRoundOptions) =>
      failRound(validators, step, options)) as Devnet["failRound"],
    restart: () =>
      inTurn(async () => {
        restarting = restart();
        await restarting;
      }),
    stop: command.stop,
    [Symbol.asyncDispose]: command.stop,
  };
}

async function leaveOut(validators: readonly Validator[], address: string): Promise<void> {
  if (!/^0x[0-9a-f]{40}$/i.test(address)) throw new TypeError(`censor got "${address}", want an Ethereum address.`);
  const namespace = (await validators[0]?.view())?.table?.params.evm?.namespace ?? 0;
  const fault = { type: "lie", how: "censor", namespace, address: address.toLowerCase() } as const;
  await injectAll(validators.map((validator) => [validator, fault]));
}

// Finishes or drops the pending transactions of a healed devnet, so that none of them executes during the next test.

/** About ten seconds. An app that keeps submitting must not hold up its test runner. */
const POLLS = { max: 100, apartMs: 100 };

/** Resolves to false if transactions were still under way when the time was over. */
async function settle({ url, api, rpc, l1 }: Announcement, validators: readonly Validator[]): Promise<boolean> {
  // A Layer 1 from `--l1-url` is not the devnet's own.
  const chains = [rpc, l1?.rpc].filter((chain): chain is string => chain?.startsWith(`${url}/`) === true);
  const isFinal = await untilFinal(api, validators);
  const settled = await Promise.all(chains.map((chain) => callRpc(chain, "roundtable_settle")));
  return isFinal && settled.every(Boolean);
}

/** Covers what no Ethereum pool has: transactions of the HTTP API and of validators, sealed ones, and controls. */
async function untilFinal(api: string, validators: readonly Validator[]): Promise<boolean> {
  let first: ReadonlySet<string> | undefined;
  for (let looks = 0; looks < POLLS.max; looks++) {
    // The pause comes first, because views are updated in batches.
    await sleep(POLLS.apartMs);
    const views = await Promise.all(validators.map((validator) => validator.view()));
    const pooled = views.flatMap(({ pool }) => pool.shown.map(({ id }) => id));
    // With `blockMs`, new transactions arrive all the time.
    first ??= new Set(pooled);
    const { own } = await requestJson<{ own: number }>(`${api}/live/pool`);
    if (own === 0 && !pooled.some((id) => first?.has(id))) return true;
  }
  return false;
}
