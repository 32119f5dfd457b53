/**
 * B5: deploys the portal, and submits the handovers and the newest certified output to it. A relayer stores nothing:
 * each round compares the two chains, and sends at most one transaction. It needs no trust, so any L1 account can relay.
 */
import { encodeData, fromAbi } from "ox/AbiFunction";
import type { Hex } from "ox/Hex";
import { type BridgeView, type CertifiedView, stallSeconds } from "@/lib/bridge/format/view";
import { type Call, checkL1, RpcRefusal } from "@/lib/bridge/l1/call";
import { type PortalStatus, readStatus } from "@/lib/bridge/l1/read";
import { PORTAL_ABI, portalAddress, portalDeployment } from "@/lib/bridge/portal/portal";
import { addressOf, quantity, type Request, receiptOf } from "@/lib/bridge/user/sender";
import { createDeployer } from "./deployer";
import { faultOf, messageOf, RelayerFault, type RelayerReason } from "./fault";
import { createOffers, noFunds } from "./offers";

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
  readonly patienceMs?: number;
  /** The most wei that a unit of gas may cost. Default: 500 gwei. */
  readonly feeMax?: bigint;
}

/** What could not be read in this round keeps its earlier value. */
export interface RelayerStatus {
  readonly address: Hex;
  /** In wei on the L1; at most half a minute old while the L1 answers. */
  readonly balance: bigint | null;
  readonly bridge: BridgeView | null;
  /** Null until the portal is deployed. */
  readonly portal: PortalStatus | null;
  /** The transaction that this round has sent. */
  readonly sent: { readonly what: string; readonly hash: Hex } | null;
  readonly fault: { readonly reason: RelayerReason; readonly detail: string } | null;
}

export const FEE_GWEI_MAX = 500;
/** After faults in a row, the pause doubles up to this many times `pollMs`. */
const BACKOFF_MAX = 12;
const UNKNOWN_METHOD = -32601;
const RECHECK_MS = 30_000;
/** More replacements than the fee cap allows. */
const HASHES_MAX = 16;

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
      const isWorking = status.fault === null || status.fault.reason === "stalled";
      factor = isWorking ? 1 : Math.min(2 * factor, BACKOFF_MAX);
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

function createRounds({ l1, l2, privateKey, patienceMs = 3_000, feeMax }: RelayerOptions) {
  const offer = createOffers({ l1, privateKey, patienceMs, feeMax: feeMax ?? BigInt(FEE_GWEI_MAX) * 10n ** 9n });
  const turn = createTurn(l1, patienceMs);
  const address = addressOf(privateKey);
  let status: RelayerStatus = { address, balance: null, bridge: null, portal: null, sent: null, fault: null };
  let checkedMs = 0;

  async function check(chainId: number): Promise<void> {
    const served = await l1("eth_chainId");
    await checkL1(async () => served, chainId).catch((error: unknown) => Promise.reject(faultOf("wrong-chain", error)));
    const balance = await quantity(l1, "eth_getBalance", address, "latest");
    status = { ...status, balance };
    checkedMs = Date.now();
  }

  async function work(): Promise<void> {
    // The portal's countdown matters most while the L2 is down, so the round continues with the last view.
    const fresh = await readBridge(l2).catch((error: unknown) => faultOf("l2", error));
    if (!(fresh instanceof RelayerFault)) status = { ...status, bridge: fresh };
    const { bridge } = status;
    if (bridge === null) throw fresh;
    if (status.fault !== null || Date.now() > checkedMs + RECHECK_MS) await check(bridge.l1ChainId);
    const portal = bridge.portal && (await readStatus(l1, bridge.portal));
    status = { ...status, portal };
    if (portal?.frozen) throw new RelayerFault("frozen", FROZEN);
    if (status.balance === 0n) throw noFunds(address, 0n);
    const job = portal === null ? await deployment(l1, bridge) : submission(bridge, portal);
    if (await turn.isOurs(portal?.outputNumber ?? 0, job !== null)) {
      const hash = job && (await offer(bridge.l1ChainId, job).catch(explain));
      if (job && hash) status = { ...status, sent: { what: job.what, hash: turn.note(hash) } };
    }
    if (fresh instanceof RelayerFault) throw fresh;
    if (portal === null) return;
    // Another relayer may have submitted an output since the view was read.
    if (lacksOutput(bridge, portal) && lacksOutput(await readBridge(l2), portal))
      throw new RelayerFault(
        "l2",
        `The portal has output ${portal.outputNumber}, which the L2 has not made. Unless the L2 endpoint lags, the table has lost blocks or was founded again.`,
      );
    checkDeposits(bridge, portal);
  }

  return async (): Promise<RelayerStatus> => {
    status = { ...status, sent: null };
    const fault = await work().catch((error: unknown) => faultOf("l1", error));
    status = { ...status, fault: fault ? { reason: fault.reason, detail: fault.message } : null };
    return status;
  };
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
  throw new RelayerFault(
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
    throw new RelayerFault("no-bridge", "The L2 endpoint serves no Roundtable chain that settles on a Layer 1.");
  return bridge;
}

interface Job extends Request {
  readonly what: string;
}

async function deployment(l1: Call, bridge: BridgeView): Promise<Job | null> {
  if (bridge.firstCommittee === null) return null;
  const params = { ...bridge, committee: bridge.firstCommittee };
  if (portalAddress(params) !== bridge.portal)
    throw new RelayerFault("l2", `The L2's portal ${bridge.portal} is not the contract of this release.`);
  const request = portalDeployment(params);
  if ((await l1("eth_getCode", [request.to, "latest"])) !== "0x") return { ...request, what: "the portal" };
  const payment = await createDeployer(l1);
  return payment && { ...payment, what: "the fee for creating the CREATE2 deployer" };
}

/** Every certified output but the newest is a handover, so the first that the portal lacks is the next. */
function submission({ certified, portal: to }: BridgeView, portal: PortalStatus): Job | null {
  const next = certified.find(({ output }) => output.number > portal.outputNumber);
  return next && to ? { to, data: submitData(next), what: `output ${next.output.number}` } : null;
}

function submitData({ output, members, signatures }: CertifiedView): Hex {
  const { number, l2BlockNumber, deposits } = output;
  const numbers = { number: BigInt(number), l2BlockNumber: BigInt(l2BlockNumber), deposits: BigInt(deposits) };
  return encodeData(fromAbi(PORTAL_ABI, "submit"), [{ ...output, ...numbers }, members, signatures]);
}

/** The estimate shows a revert before the relayer pays for it. */
function explain(error: unknown): null {
  const said = messageOf(error);
  if (!(error instanceof RpcRefusal && /revert/i.test(said))) throw error;
  // Another relayer was faster.
  if (said.includes("old output")) return null;
  if (!said.includes("false inbox")) throw new RelayerFault("refused", `The transaction would revert. ${said}`);
  throw new RelayerFault(
    "false-inbox",
    "The L2 has executed deposits that the portal does not have. Unless this L1 endpoint lags, an endpoint has lied to the validators, or the L1 has reorganized below their depth. The portal then takes no further output, and users must freeze it and escape.",
  );
}

/**
 * Of two relayers that submit the same output, one pays for a revert. A relayer that sees another's output therefore
 * stands by, until the portal has lacked an output for twice the patience.
 */
function createTurn(l1: Call, patienceMs: number) {
  let hashes: readonly Hex[] = [];
  let seen: number | null = null;
  let isStandby = false;
  let calmMs = 0;
  return {
    note(hash: Hex): Hex {
      hashes = [...hashes.slice(1 - HASHES_MAX), hash];
      return hash;
    },
    async isOurs(outputNumber: number, hasJob: boolean): Promise<boolean> {
      const hasAdvanced = seen !== null && outputNumber > seen;
      if (hasAdvanced) {
        const receipts = await Promise.all(hashes.map((hash) => receiptOf(l1, hash)));
        isStandby = !receipts.some((receipt) => receipt?.status === "0x1");
        hashes = [];
      }
      seen = outputNumber;
      if (hasAdvanced || !hasJob) calmMs = Date.now();
      return !isStandby || Date.now() > calmMs + 2 * patienceMs;
    },
  };
}
