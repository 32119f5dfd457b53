/** B3: reads the portal's state and its deposits from an L1 endpoint. */
import { fromAbi as eventOf, getSelector } from "ox/AbiEvent";
import { decodeResult, encodeData, fromAbi } from "ox/AbiFunction";
import { decode } from "ox/AbiParameters";
import { keccak256 } from "ox/Hash";
import { concat, fromNumber, type Hex, slice } from "ox/Hex";
import { DEPOSITS_AHEAD_MAX, type Deposit, inboxAfter } from "@/lib/bridge/format/deposit";
import type { PortalReading } from "@/lib/bridge/format/view";
import { PORTAL_ABI } from "@/lib/bridge/portal/portal";
import type { Call } from "./call";

export interface PortalStatus {
  /** Of the newest output; 0 if there is none. */
  readonly outputNumber: number;
  readonly l2BlockNumber: number;
  /** How many deposits the newest output has executed. */
  readonly executed: number;
  readonly depositCount: number;
  /** The L1's time in seconds from which any account can freeze the portal; 0 if no deposit waits. */
  readonly freezeAt: number;
  readonly frozen: boolean;
  /** The hash of the committee that must sign the next output. */
  readonly committee: Hex;
}

interface Log {
  readonly blockHash: Hex;
  readonly blockNumber: Hex;
  readonly logIndex: Hex;
  readonly topics: readonly [Hex, Hex, Hex, Hex];
  readonly data: Hex;
}

const STATUS = fromAbi(PORTAL_ABI, "status");
const DEPOSITS = fromAbi(PORTAL_ABI, "deposits");
const DEPOSITED = getSelector(eventOf(PORTAL_ABI, "TransactionDeposited"));
const ZERO = fromNumber(0, { size: 32 });
/** The strictest of the common providers allows ten blocks in `eth_getLogs`. */
const RANGE_BLOCKS_MAX = 10;
/** A reading ends after this many ranges, so that it can succeed under a rate limit. The next reading continues. */
const RANGES_MAX = 8;

/** Null if the portal is not deployed. @param block a tag or a number */
export async function readStatus(
  call: Call,
  portal: Hex,
  block: string | number = "latest",
): Promise<PortalStatus | null> {
  const result = await callView(call, portal, encodeData(STATUS), block);
  if (result === "0x") return null;
  const [outputNumber, l2BlockNumber, executed, depositCount, freezeAt, frozen, committee] = decodeResult(
    STATUS,
    result,
    { as: "Array" },
  );
  return {
    outputNumber: Number(outputNumber),
    l2BlockNumber: Number(l2BlockNumber),
    executed: Number(executed),
    depositCount: Number(depositCount),
    freezeAt: Number(freezeAt),
    frozen,
    committee,
  };
}

/**
 * Reads at most 64 deposits from the index `from` on. Null if the portal is not deployed at that depth.
 * @param depth in blocks before the newest one; null for the finalized block
 * @throws Error if the endpoint fails, or if its logs contradict its portal, as they can during a reorg
 */
export async function readPortal(
  call: Call,
  { portal, depth, from }: { portal: Hex; depth: number | null; from: number },
): Promise<PortalReading | null> {
  const block = await blockAt(call, depth);
  const status = await readStatus(call, portal, block);
  if (status === null) return null;
  const deposits = status.depositCount > from ? await readDeposits(call, portal, from, block) : [];
  const { outputNumber, l2BlockNumber, frozen } = status;
  return { outputNumber, l2BlockNumber, isFrozen: frozen, first: from, deposits };
}

/** What the portal stores about at most `count` deposits, from the index `first` on. */
export async function readInbox(
  call: Call,
  portal: Hex,
  first: number,
  count: number,
  block: string | number = "latest",
) {
  return decodeResult(
    DEPOSITS,
    await callView(call, portal, encodeData(DEPOSITS, [BigInt(first), BigInt(count)]), block),
  );
}

async function blockAt(call: Call, depth: number | null): Promise<string | number> {
  if (depth === null) return "finalized";
  return depth === 0 ? "latest" : Math.max(0, Number(await call("eth_blockNumber")) - depth);
}

export async function callView(call: Call, to: Hex, data: Hex, block: string | number): Promise<Hex> {
  const result = await call("eth_call", [{ to, data }, typeof block === "number" ? fromNumber(block) : block]);
  if (typeof result !== "string" || !/^0x[0-9a-f]*$/i.test(result))
    throw new Error("The L1 endpoint's answer to eth_call is not hexadecimal.");
  return result as Hex;
}

/** The portal says where each deposit's log is, and its inbox hashes confirm the log's content. */
export async function readDeposits(call: Call, portal: Hex, from: number, block: string | number): Promise<Deposit[]> {
  const before = Math.min(from, 1);
  const stored = await readInbox(call, portal, from - before, before + DEPOSITS_AHEAD_MAX, block);
  const wanted = stored.slice(before, before + DEPOSITS_AHEAD_MAX);
  const deposits: Deposit[] = [];
  let hash = stored[before - 1]?.inboxHash ?? ZERO;
  let [logs, readUpTo, ranges]: [Log[], number, number] = [[], -1, 0];
  for (const { blockNumber, position, inboxHash } of wanted) {
    if (blockNumber > readUpTo) {
      if (++ranges > RANGES_MAX) break;
      readUpTo = Math.max(
        ...wanted.map((each) => each.blockNumber).filter((each) => each < blockNumber + RANGE_BLOCKS_MAX),
      );
      const range = { fromBlock: fromNumber(blockNumber), toBlock: fromNumber(readUpTo) };
      const found = await call("eth_getLogs", [{ address: portal, topics: [DEPOSITED], ...range }]);
      logs = Array.isArray(found) ? found.sort((a: Log, b: Log) => Number(a.logIndex) - Number(b.logIndex)) : [];
    }
    const log = logs.filter((each) => Number(each.blockNumber) === blockNumber)[position];
    const deposit = log && depositOf(log);
    if (!deposit || inboxAfter(hash, deposit) !== inboxHash)
      throw new Error(
        `The L1 endpoint's logs of block ${blockNumber} lack the portal's deposit ${from + deposits.length}.`,
      );
    hash = inboxHash;
    deposits.push(deposit);
  }
  return deposits;
}

/** The event and the source hash are those of the OP Stack's user deposits. */
function depositOf({ blockHash, logIndex, topics, data }: Log): Deposit {
  const [packed] = decode([{ type: "bytes" }], data);
  const id = keccak256(concat(blockHash, fromNumber(BigInt(logIndex), { size: 32 })));
  return {
    sourceHash: keccak256(concat(ZERO, id)),
    from: `0x${topics[1].slice(-40).toLowerCase()}`,
    to: `0x${topics[2].slice(-40).toLowerCase()}`,
    mint: BigInt(slice(packed, 0, 32)),
    value: BigInt(slice(packed, 32, 64)),
    gasLimit: Number(slice(packed, 64, 72)),
    // One byte for `isCreation` comes before the data.
    data: `0x${packed.slice(2 + 2 * 73)}`,
  };
}
