/**
 * B5: deploys the portal, and submits certified outputs to it when they are due. A relayer stores nothing:
 * each round compares the two chains, and sends at most one transaction. It needs no trust, so any L1 account can relay.
 */

import { encodeData, fromAbi } from "ox/AbiFunction";
import type { Hex } from "ox/Hex";
import { fromNumber } from "ox/Hex";
import type { Output } from "@/extras/bridge/format/output";
import { isHandover } from "@/extras/bridge/format/output";
import { type BridgeView, type CertifiedView, NOT_ON_ARBITRUM, stallSeconds } from "@/extras/bridge/format/view";
import { type Call, checkL1, isVerdict, RpcRefusal } from "@/extras/bridge/l1/call";
import { type PortalStatus, readOutput, readStatus } from "@/extras/bridge/l1/read";
import { PASSER } from "@/extras/bridge/portal/passer";
import { PORTAL_ABI, portalAddress, portalDeployment } from "@/extras/bridge/portal/portal";
import { addressOf, quantity, type Request } from "@/extras/bridge/user/sender";
import { doubled } from "@/lib/base/doubled";
import { createDeployer } from "./deployer";
import { errorOf, RelayerError, type RelayerReason } from "./error";
import { createHandoverCheck } from "./lostHandover";
import { createOffers, noFunds } from "./offers";
import { createTurn } from "./turn";

export interface RelayerOptions {
  readonly l1: Call;
  readonly l2: Call;
  /** Of an account with ether on the L1, which sends no other transactions. */
  readonly privateKey: Hex;
  /** Called after every round. */
  readonly onStatus?: (status: RelayerStatus) => void;
  /** The pause between rounds. Default: 400. */
  readonly pollMs?: number;
  /** How long the relayer waits for its transaction, or for another relayer, before it acts. Default: 3,000. */
  readonly timeoutMs?: number;
  /** The age of the portal's output from which the next one is submitted although nothing has crossed. Default: 0. */
  readonly outputMs?: number;
  /** The most wei that a unit of gas may cost. Default: 500 gwei. */
  readonly feeMax?: bigint;
}

/** What could not be read in this round keeps its earlier value. */
export interface RelayerStatus {
  readonly address: Hex;
  /** In wei on the L1; at most 150 pauses old while the L1 answers. */
  readonly balance: bigint | null;
  readonly bridge: BridgeView | null;
  /** Null until the portal is deployed. */
  readonly portal: PortalStatus | null;
  /** The transaction that this round has sent. `handover` is its data, if the portal cannot do without this output. */
  readonly sent: { readonly what: string; readonly hash: Hex; readonly handover?: Hex } | null;
  readonly error: { readonly reason: RelayerReason; readonly detail: string } | null;
}

export const FEE_GWEI_MAX = 500;
/** After faults in a row, the pause doubles up to this many times `pollMs`. */
const BACKOFF_MAX = 12;
const UNKNOWN_METHOD = -32601;
/** While no output is due, the relayer reads the portal after this many pauses, and its balance after that many. */
const IDLE_POLLS = { portal: 30, balance: 150 };
/** If this many answers in a row name a lower block than an earlier one, the L1 has been reset. */
const RESET_RESPONSES = 8;
/** A lagging node behind a load balancer causes these faults in single rounds, so they count from the third in a row. */
const MAY_BE_LAG: readonly RelayerReason[] = ["l1", "l2", "false-inbox", "refused"];
const FAILURES_MIN = 3;

/** `close` resolves when the present round has ended. */
export function startRelayer(options: RelayerOptions): { close(): Promise<void> } {
  const { onStatus, pollMs = 400 } = options;
  const round = createRounds(options);
  let isClosed = false;
  let wake = (): void => undefined;
  const running = (async () => {
    for (let factor = 1; !isClosed; ) {
      const status = await round();
      if (isClosed) return;
      // A stalled deposit is no reason to look less often, because the deadline is running.
      const isWorking = status.error === null || status.error.reason === "stalled";
      factor = isWorking ? 1 : doubled(factor, BACKOFF_MAX);
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, factor * pollMs);
        wake = () => resolve(clearTimeout(timer));
        onStatus?.(status);
      });
    }
  })();
  return {
    close() {
      isClosed = true;
      wake();
      return running;
    },
  };
}

interface Rounds {
  readonly options: Required<Omit<RelayerOptions, "onStatus">>;
  readonly offer: ReturnType<typeof createOffers>;
  readonly turn: ReturnType<typeof createTurn>;
  readonly isDue: ReturnType<typeof createSchedule>;
  readonly checkHandovers: ReturnType<typeof createHandoverCheck>;
  status: RelayerStatus;
  /** The L1 block of `status.portal`, and how many answers in a row have named a lower one. */
  block: number;
  behind: number;
  /** When the portal and the balance were read. */
  lookedMs: number;
  checkedMs: number;
  /** The rounds in a row that have failed; null until one has not. */
  failures: number | null;
}

function createRounds(given: RelayerOptions): () => Promise<RelayerStatus> {
  const { pollMs = 400, timeoutMs = 3_000, outputMs = 0, feeMax = BigInt(FEE_GWEI_MAX) * 10n ** 9n } = given;
  const options = { ...given, l1: pastLaggingNodes(given.l1), pollMs, timeoutMs, outputMs, feeMax };
  const rounds: Rounds = {
    options,
    offer: createOffers(options),
    turn: createTurn(given.l1, timeoutMs),
    isDue: createSchedule(given, outputMs),
    checkHandovers: createHandoverCheck(options.l1),
    status: {
      address: addressOf(given.privateKey),
      balance: null,
      bridge: null,
      portal: null,
      sent: null,
      error: null,
    },
    ...{ block: 0, behind: 0, lookedMs: 0, checkedMs: 0, failures: null },
  };
  return async () => {
    rounds.status = { ...rounds.status, sent: null };
    const thrown = await work(rounds).catch((error: unknown) => errorOf("l1", error));
    const isFailed = thrown && thrown.reason !== "stalled";
    rounds.failures = isFailed ? (rounds.failures === null ? null : rounds.failures + 1) : 0;
    const mayPass = isFailed && MAY_BE_LAG.includes(thrown.reason) && (rounds.failures ?? FAILURES_MIN) < FAILURES_MIN;
    if (!mayPass)
      rounds.status = { ...rounds.status, error: thrown ? { reason: thrown.reason, detail: thrown.message } : null };
    return rounds.status;
  };
}

async function work(rounds: Rounds): Promise<void> {
  const { l2, pollMs, outputMs } = rounds.options;
  // The portal's countdown matters most while the L2 is down, so the round continues with the last view.
  const fresh = await readBridge(l2).catch((error: unknown) => errorOf("l2", error));
  if (!(fresh instanceof RelayerError)) rounds.status = { ...rounds.status, bridge: fresh };
  const { bridge } = rounds.status;
  if (bridge === null) throw fresh;
  const isAfter = (atMs: number, polls: number): boolean => rounds.failures !== 0 || Date.now() > atMs + polls * pollMs;
  if (isAfter(rounds.checkedMs, IDLE_POLLS.balance)) await check(rounds, bridge.l1ChainId);
  const isIdle = outputMs > 0 && !isAfter(rounds.lookedMs, IDLE_POLLS.portal) && (await dueIn(rounds, bridge)) === null;
  if (!isIdle) await act(rounds, bridge);
  if (fresh instanceof RelayerError) throw fresh;
  const { portal } = rounds.status;
  if (portal === null) return;
  // Another relayer may have submitted an output since the view was read.
  if (lacksOutput(bridge, portal) && lacksOutput(await readBridge(l2), portal))
    throw new RelayerError(
      "l2",
      `The portal has output ${portal.outputNumber}, which the L2 has not made. Unless the L2 endpoint lags, the table has lost blocks or was founded again.`,
    );
  checkDeposits(bridge, portal);
  if (rounds.turn.waitedMs() > 1_000 * stallSeconds(bridge))
    throw new RelayerError(
      "stalled",
      "An output is due, but the L1 includes no transaction with it. Check the L1 endpoint and the fees.",
    );
}

async function check(rounds: Rounds, chainId: number): Promise<void> {
  const { l1 } = rounds.options;
  const served = await l1("eth_chainId");
  await checkL1(async () => served, chainId).catch((error: unknown) => Promise.reject(errorOf("wrong-chain", error)));
  const balance = await quantity(l1, "eth_getBalance", rounds.status.address, "latest");
  [rounds.status, rounds.checkedMs] = [{ ...rounds.status, balance }, Date.now()];
}

/**
 * Reads the portal, and sends what is due. Every read is of one block, and never of an older one than before. A lagging node thus
 * cannot pair an old portal with a new nonce, for which the relayer would pay with a revert.
 */
async function act(rounds: Rounds, bridge: BridgeView): Promise<void> {
  const { options, offer, turn } = rounds;
  const block = Number(await quantity(options.l1, "eth_blockNumber"));
  rounds.behind = block < rounds.block ? rounds.behind + 1 : 0;
  if (rounds.behind === 0 || rounds.behind >= RESET_RESPONSES) rounds.block = block;
  const portal = bridge.portal && (await readStatus(options.l1, bridge.portal, rounds.block));
  [rounds.status, rounds.lookedMs] = [{ ...rounds.status, portal }, Date.now()];
  if (portal?.frozen) throw new RelayerError("frozen", FROZEN);
  if (portal !== null) await rounds.checkHandovers(bridge, portal, rounds.block);
  if (rounds.status.balance === 0n) throw noFunds(rounds.status.address, 0n);
  const job = portal === null ? await deployment(options.l1, bridge, rounds.block) : await submission(rounds, bridge);
  if (!(await turn.isOurs(portal?.outputNumber ?? 0, job !== null)) || job === null) return;
  const hash = await offer(bridge.l1ChainId, job, rounds.block).catch(explain);
  if (hash) rounds.status = { ...rounds.status, sent: { what: job.what, hash: turn.note(hash), ...job.kept } };
}

const FROZEN = "The portal is frozen, and takes no further output. Users can withdraw, escape and get refunds.";

const lacksOutput = ({ open, certified }: BridgeView, { outputNumber }: PortalStatus): boolean =>
  outputNumber > ((open ?? certified.at(-1))?.output.number ?? 0);

/** Both endpoints can answer while the table is dead, or while its validators do not see the deposits. */
function checkDeposits(bridge: BridgeView, { freezeAt, executed }: PortalStatus): void {
  const waitedSeconds = Date.now() / 1_000 - (freezeAt - bridge.deadlineSeconds);
  if (freezeAt === 0 || waitedSeconds <= stallSeconds(bridge)) return;
  const cause =
    bridge.executed > executed
      ? "The L2 has executed it, but the portal has no output with it."
      : "The L2 has not executed it. Check that the validators run, and check their --l1-url and --l1-depth.";
  const when = new Date(freezeAt * 1_000).toISOString();
  throw new RelayerError(
    "stalled",
    `Deposit ${executed} waits, so any account can freeze the portal from ${when} on. ${cause}`,
  );
}

async function readBridge(l2: Call): Promise<BridgeView> {
  const bridge = (await l2("roundtable_getBridge").catch((error: unknown) => {
    if (error instanceof RpcRefusal && error.code === UNKNOWN_METHOD) return null;
    throw error;
  })) as BridgeView | null;
  if (!Array.isArray(bridge?.certified))
    throw new RelayerError("no-bridge", "The L2 endpoint serves no Roundtable chain that settles on a Layer 1.");
  return bridge;
}

interface Job extends Request {
  readonly what: string;
  /** What the log must keep, in case that the L1 drops the transaction (lostHandover.ts). */
  readonly kept?: { readonly handover: Hex };
}

async function deployment(l1: Call, bridge: BridgeView, block: number): Promise<Job | null> {
  if (bridge.firstCommittee === null) return null;
  const params = { ...bridge, committee: bridge.firstCommittee };
  if (portalAddress(params) !== bridge.portal)
    throw new RelayerError("l2", `The L2's portal ${bridge.portal} is not the contract of this release.`);
  await checkEvm(l1);
  const request = portalDeployment(params);
  if ((await l1("eth_getCode", [request.to, "latest"])) !== "0x") return { ...request, what: "the portal" };
  const payment = await createDeployer(l1, request.to, block);
  return payment && { ...payment, what: "the fee for creating the CREATE2 deployer" };
}

/** Every certified output but the newest is a handover, so the first that the portal lacks is the next. */
async function dueIn(
  { status: { portal }, isDue }: Rounds,
  bridge: BridgeView,
): Promise<CertifiedView | "portal" | null> {
  if (bridge.portal === null) return null;
  if (portal === null) return "portal";
  const next = bridge.certified.find(({ output }) => output.number > portal.outputNumber);
  return next !== undefined && (await isDue(bridge.portal, portal, next.output)) ? next : null;
}

async function submission(rounds: Rounds, bridge: BridgeView): Promise<Job | null> {
  const next = await dueIn(rounds, bridge);
  if (next === null || next === "portal" || bridge.portal === null) return null;
  const job = { to: bridge.portal, data: submitData(next), what: `output ${next.output.number}` };
  return isHandover(next.output) ? { ...job, kept: { handover: job.data } } : job;
}

function submitData({ output, members, signatures }: CertifiedView): Hex {
  const { number, l2BlockNumber, deposits } = output;
  const numbers = { number: BigInt(number), l2BlockNumber: BigInt(l2BlockNumber), deposits: BigInt(deposits) };
  return encodeData(fromAbi(PORTAL_ABI, "submit"), [{ ...output, ...numbers }, members, signatures]);
}

/** The estimate shows a revert before the relayer pays for it. */
function explain(error: unknown): null {
  if (!(error instanceof RpcRefusal)) throw error;
  const said = error.message;
  // Another relayer was faster.
  if (said.includes("old output")) return null;
  if (!said.includes("false inbox"))
    throw error.isRevert ? new RelayerError("refused", `The transaction would revert. ${said}`) : error;
  throw new RelayerError(
    "false-inbox",
    "The L2 has executed deposits that the portal does not have. Unless this L1 endpoint lags, an endpoint has lied to the validators, or the L1 has reorganized below their depth. The portal then takes no further output, and users must freeze it and escape.",
  );
}

// A round needs four reads of the newest block, and behind a load balancer each may reach a node that lacks it.

const ATTEMPTS = 4;
/** What nodes say of a block that they do not have. */
const UNKNOWN_BLOCK = /not (?:be )?found|(?:unknown|requested) block|out ?of ?range/i;

/** Repeats a read that was refused for its block. */
const pastLaggingNodes =
  (call: Call): Call =>
  async (method, params) => {
    for (let attempt = 1; ; attempt++)
      try {
        return await call(method, params);
      } catch (error) {
        if (attempt === ATTEMPTS || !(error instanceof RpcRefusal && UNKNOWN_BLOCK.test(error.message))) throw error;
      }
  };

// Checks that the L1's EVM can run the portal. The deployment itself also succeeds where deposits would fail.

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

// B5: which certified outputs are worth their gas. The L2 certifies one every second, and the L1 needs few of them.

/** The passer's storage slot that counts the withdrawals. */
const COUNT_SLOT = "0x1";

/**
 * The returned function says whether to submit this output now: if it is the first, a handover, or has a deposit or a withdrawal
 * that the portal lacks, and otherwise once the portal's newest output is `intervalMs` old.
 */
function createSchedule({ l1, l2 }: { readonly l1: Call; readonly l2: Call }, intervalMs: number) {
  const withdrawalsAt = (block: number) =>
    l2("eth_getStorageAt", [PASSER.address, COUNT_SLOT, fromNumber(block)]).catch(() => null);
  let settled: { readonly number: number; readonly atMs: number; readonly withdrawals: unknown } | undefined;
  let checked = 0;

  async function readSettled(address: Hex, { outputNumber: number, l2BlockNumber }: PortalStatus) {
    // After a start, the L1's clock dates the output, so that a restart does not postpone the next one.
    const dated = async () => 1_000 * Number((await readOutput(l1, address, number))?.timestamp ?? 0);
    const atMs = settled === undefined ? Math.min(Date.now(), await dated()) : Date.now();
    return { number, atMs, withdrawals: await withdrawalsAt(l2BlockNumber) };
  }

  return async (address: Hex, portal: PortalStatus, output: Output): Promise<boolean> => {
    if (intervalMs === 0 || portal.outputNumber === 0 || isHandover(output) || output.deposits > portal.executed)
      return true;
    if (settled?.number !== portal.outputNumber) [settled, checked] = [await readSettled(address, portal), 0];
    // A node that has loaded a snapshot may lack the older state. The next output ends that.
    if (Date.now() >= settled.atMs + intervalMs || settled.withdrawals === null) return true;
    if (checked === output.number) return false;
    if ((await withdrawalsAt(output.l2BlockNumber)) !== settled.withdrawals) return true;
    checked = output.number;
    return false;
  };
}
