/** B3: reads the portal's state and its deposits from an L1 endpoint. */
import { fromAbi as eventOf, getSelector } from "ox/AbiEvent";
import { decodeResult, encodeData, fromAbi } from "ox/AbiFunction";
import { decode } from "ox/AbiParameters";
import { keccak256 } from "ox/Hash";
import { concat, fromNumber, type Hex, slice } from "ox/Hex";
import { DEPOSITS_AHEAD_MAX, type Deposit, inboxAfter } from "@/extras/bridge/format/deposit";
import type { PortalReading } from "@/extras/bridge/format/view";
import { PORTAL_ABI } from "@/extras/bridge/portal/portal";
import { type Call, RpcRefusal } from "./call";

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
const GET_OUTPUT = fromAbi(PORTAL_ABI, "getL2Output");
/** A reading ends after this many ranges, so that it can succeed under a rate limit. The next reading continues. */
const RANGES_MAX = 8;
/** Most providers allow ten blocks or more in one `eth_getLogs`. */
const RANGE_BLOCKS_MAX = 10;
/**
 * A rate limit or an outage also narrows the range, because its error can equal that for too wide a range. The reader
 * therefore tries the full range again after this many answers, which costs at most four refused requests.
 */
const WIDEN_RESPONSES = 32;

/** What a reader of logs keeps between its readings. */
export interface LogReader {
  /** The most blocks that one `eth_getLogs` covers. It falls to what the endpoint allows. */
  blocks: number;
  /** How many `eth_getLogs` have succeeded. */
  responses: number;
  /** Gets the cause if a reading ends early. The reading then has the deposits up to there. */
  readonly onError: (cause: unknown) => void;
}

export const createLogReader = (onError: LogReader["onError"]): LogReader => ({
  blocks: RANGE_BLOCKS_MAX,
  responses: 0,
  onError,
});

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
 * @throws Error if the portal's status cannot be read
 */
export async function readPortal(
  call: Call,
  { portal, depth, from }: { portal: Hex; depth: number | null; from: number },
  logs: LogReader,
): Promise<PortalReading | null> {
  const block = await blockAt(call, depth);
  const status = await readStatus(call, portal, block);
  if (status === null) return null;
  const deposits = status.depositCount > from ? await readDeposits(call, { portal, from, block }, logs) : [];
  const { outputNumber, l2BlockNumber, frozen } = status;
  return { outputNumber, l2BlockNumber, isFrozen: frozen, first: from, deposits };
}

/** Null if the node that answers lacks the output. The first portal then gives an empty one, and the second reverts. */
export async function readOutput(call: Call, portal: Hex, number: number) {
  const stored = await callView(call, portal, encodeData(GET_OUTPUT, [BigInt(number)]), "latest").catch((error) =>
    error instanceof RpcRefusal && error.isRevert ? ("0x" as const) : Promise.reject(error),
  );
  const output = stored === "0x" ? null : decodeResult(GET_OUTPUT, stored);
  return output === null || BigInt(output.outputRoot) === 0n ? null : output;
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

async function callView(call: Call, to: Hex, data: Hex, block: string | number): Promise<Hex> {
  const result = await call("eth_call", [{ to, data }, typeof block === "number" ? fromNumber(block) : block]);
  if (typeof result !== "string" || !/^0x[0-9a-f]*$/i.test(result))
    throw new Error("The L1 endpoint's answer to eth_call is not hexadecimal.");
  return result as Hex;
}

interface Wanted {
  readonly portal: Hex;
  readonly from: number;
  readonly block: string | number;
}

/** Never rejects. It gives `reader.onError` a failure of the endpoint, or logs that contradict the portal, as during a reorg. */
export async function readDeposits(call: Call, wanted: Wanted, reader: LogReader): Promise<Deposit[]> {
  const deposits: Deposit[] = [];
  try {
    for await (const deposit of depositsOf(call, wanted, reader)) deposits.push(deposit);
  } catch (cause) {
    reader.onError(cause);
  }
  return deposits;
}

/** The portal says where each deposit's log is, and its inbox hashes confirm the log's content. */
async function* depositsOf(call: Call, { portal, from, block }: Wanted, reader: LogReader): AsyncGenerator<Deposit> {
  const before = Math.min(from, 1);
  const stored = await readInbox(call, portal, from - before, before + DEPOSITS_AHEAD_MAX, block);
  const wanted = stored.slice(before, before + DEPOSITS_AHEAD_MAX);
  let hash = stored[before - 1]?.inboxHash ?? ZERO;
  let [read, ranges] = [{ logs: [] as readonly Log[], upTo: -1 }, 0];
  for (const [at, { blockNumber, position, inboxHash }] of wanted.entries()) {
    if (blockNumber > read.upTo) {
      if (++ranges > RANGES_MAX) return;
      read = await readLogs(
        call,
        portal,
        wanted.slice(at).map((each) => each.blockNumber),
        reader,
      );
    }
    const log = read.logs.filter((each) => Number(each.blockNumber) === blockNumber)[position];
    const deposit = log && depositOf(log);
    if (!deposit || inboxAfter(hash, deposit) !== inboxHash)
      throw new Error(`The L1 endpoint's logs of block ${blockNumber} lack the portal's deposit ${from + at}.`);
    hash = inboxHash;
    yield deposit;
  }
}

/** Reads the first of these ascending blocks, and as many more as the endpoint allows. Providers word their limits differently. */
async function readLogs(call: Call, address: Hex, blocks: readonly number[], reader: LogReader) {
  const [first = 0] = blocks;
  for (let range = reader.blocks; ; ) {
    const upTo = blocks.findLast((each) => each < first + range) ?? first;
    const filter = { address, topics: [DEPOSITED], fromBlock: fromNumber(first), toBlock: fromNumber(upTo) };
    try {
      const found = await call("eth_getLogs", [filter]);
      reader.responses++;
      reader.blocks = reader.responses % WIDEN_RESPONSES === 0 ? RANGE_BLOCKS_MAX : range;
      const logs: Log[] = Array.isArray(found) ? found : [];
      return { upTo, logs: logs.sort((a, b) => Number(a.logIndex) - Number(b.logIndex)) };
    } catch (cause) {
      if (upTo === first) throw cause;
      range = Math.ceil((upTo - first + 1) / 2);
      if (cause instanceof RpcRefusal) continue;
      // A timeout can also come from the range. The next reading tries the smaller one, so that this one ends soon.
      reader.blocks = range;
      throw cause;
    }
  }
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
