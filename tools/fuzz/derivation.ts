/** Fuzzes the derivation of the Ethereum chain: two nodes get the same table blocks, and must derive the same blocks. */
import { type Hex, numberToHex } from "viem";
import { controlPayload, TIMESTAMP_MAX } from "@/extras/ethereum/chain/controls";
import { faucetRequest, GRANTS_MAX } from "@/extras/ethereum/chain/faucet";
import { createSealedTable } from "@/extras/ethereum/chain/testing/sealedTable";
import {
  ACCOUNTS,
  createTestChain,
  GENESIS_TIME_MS,
  secondRules,
  sign,
  tableBlock,
} from "@/extras/ethereum/chain/testing/testChain";
import type { EvmChain, TableBlock } from "@/extras/ethereum/chain/types";
import { SYSTEM_CONTRACTS } from "@/extras/ethereum/engine/systemContracts";
import { hexOf } from "@/extras/ethereum/rpc/params";
import { type Bytes, fromHex } from "@/lib/base/bytes";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";
import { type Draw, sampleBytes } from "@/lib/protocol/chain/testing/samples";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { mutate, pick } from "./mutate";
import type { Target } from "./targets";

/** Creation code: an endless loop, endless creation, a write and a log, a contract that writes, and SELFDESTRUCT. */
const PROGRAMS = ["5b5f56", "385f5f39385f5ff0", "42435560015fa0", "645f355f55005f526005601bf3", "33ff"].map(fromHex);
/** On both sides of a second, and of the faucet's minute. */
const STEPS_MS = [0, 1, 400, 999, 1_000, 30_000, 59_999, 60_000];

const addressOf = (number: number): Hex => numberToHex(number, { size: 20 });
/** With the zero address and the precompiles. */
const anyAddress = (draw: Draw): Hex =>
  draw(1) === 0 ? addressOf(draw(18)) : pick([...ACCOUNTS, ...SYSTEM_CONTRACTS], draw).address;

export const DERIVATION: Target = {
  name: "derive an Ethereum chain",
  every: 250,
  async attack(draw) {
    const rules = draw(1) === 0 ? {} : secondRules({ workPerSecond: 10_000_000, development: draw(1) === 0 });
    const params = { blockSeconds: pick([0, 1] as const, draw), gasLimit: 1_000_000, faucet: draw(7) > 0, ...rules };
    const { chain } = await createTestChain(params);
    const traffic = createTraffic(draw, chain);
    const sources: TableBlock[] = [];
    let timeMs = GENESIS_TIME_MS;
    for (let height = 1; height <= 8; height++) {
      timeMs += pick(STEPS_MS, draw);
      const source = tableBlock(height, await traffic.payloads(), timeMs);
      sources.push(source);
      chain.append([source]);
    }

    const second = await createTestChain(params);
    let other = second.chain;
    // A restart can lower the height, so their number is bounded.
    for (let restarts = 4; other.tableHeight() < sources.length; ) {
      other.append(sources.slice(other.tableHeight()).slice(0, 1 + draw(3)));
      if (draw(1) === 0 && restarts-- > 0) other = second.reopen();
    }
    if (other.head().hash !== chain.head().hash) return "two nodes derived different blocks";
    // Sealing takes more CPU time than the rest. Under the second rules it can change the blocks (E13).
    if (
      !("rules" in params) &&
      draw(3) === 0 &&
      (await deriveSealed(draw, params, sources)).head().hash !== chain.head().hash
    )
      return "sealing changed the blocks";

    const blocks = Array.from({ length: other.head().number + 1 }, (_, number) => other.block(number));
    if (
      blocks.some(
        (block, at) => at > 0 && (block?.timestamp ?? 0) < (blocks[at - 1]?.timestamp ?? 0) + params.blockSeconds,
      )
    )
      return "a timestamp is too early";
    const included = blocks.flatMap((block) => block?.transactions ?? []).map(({ raw }) => hexOf(raw));
    if (new Set(included).size < included.length) return "executed a transaction twice";
    return included.every((raw) => traffic.genuine.has(raw)) ? undefined : "executed a mutated or foreign transaction";
  },
};

/** The chain of a table that orders a few of the same payloads in envelopes, among void envelopes, and answers late (E10). */
async function deriveSealed(draw: Draw, params: Partial<EvmParams>, sources: readonly TableBlock[]): Promise<EvmChain> {
  const table = await createSealedTable(params);
  const unordered: Transaction[] = [];
  let left = 3;
  for (const source of sources) {
    const body = source.transactions.flatMap(({ payload }) => {
      if (payload.length === 0) return [];
      if (draw(3) > 0 || left-- <= 0) return [table.plain(payload)];
      const envelope = table.seal(payload);
      return draw(1) === 0 ? [envelope] : [{ ...envelope, salt: sampleBytes(draw, 4) }, envelope];
    });
    const respond = table.add(source, [...body, ...unordered.splice(0, draw(2))]);
    const seat = draw(3);
    unordered.push(...[seat, (seat + 1) % 4].flatMap(respond));
  }
  table.add(tableBlock(sources.length + 1, [], sources.at(-1)?.timestampMs), unordered);
  const stopped = await table.start();
  stopped.feed(draw(sources.length));
  const { chain, feed } = await table.start(stopped.storage);
  feed();
  return chain;
}

function createTraffic(draw: Draw, chain: EvmChain) {
  /** The transactions that were signed for this chain. */
  const genuine = new Set<Hex>();
  const earlier: Bytes[] = [];
  const nonces = new Map<Hex, number>();

  function action() {
    if (draw(1) === 0)
      return { to: anyAddress(draw), data: hexOf(sampleBytes(draw, draw(200))), value: BigInt(draw(2)) };
    const program = pick(PROGRAMS, draw);
    return { data: hexOf(draw(1) === 0 ? program : mutate(program, draw)) };
  }

  async function signed(isForeign: boolean, isNext: boolean): Promise<Bytes> {
    const from = pick(ACCOUNTS, draw);
    const nonce = nonces.get(from.address) ?? 0;
    if (isNext) nonces.set(from.address, nonce + 1);
    // Two transactions of 600,000 gas may need two blocks.
    const gas = pick([100_000n, 600_000n], draw);
    const fields = { ...action(), gas, nonce, chainId: isForeign ? 1 : chain.chainId };
    return sign(from, draw(2) === 0 ? { ...fields, gasPrice: 10n ** 11n } : fields);
  }

  async function valid(): Promise<Bytes[]> {
    const raw = await signed(false, true);
    genuine.add(hexOf(raw));
    return [raw];
  }

  /** A mutation can leave the bytes unchanged, or undo an earlier one. */
  async function mutated(): Promise<Bytes[]> {
    const raw = await signed(false, false);
    genuine.add(hexOf(raw));
    return [mutate(raw, draw)];
  }

  const flood = () => Array.from({ length: GRANTS_MAX - 1 }, (_, at) => faucetRequest(addressOf(1_000 + at)));
  function anyControl(): Bytes {
    const type = pick(["mine", "increaseTime", "setNextTimestamp"] as const, draw);
    const amount = type === "mine" ? draw(3) : pick([0, 60, chain.head().timestamp + draw(2), TIMESTAMP_MAX], draw);
    return controlPayload({ type, amount, tag: "00".repeat(8) });
  }
  const kinds: readonly (() => Promise<Bytes[]> | Bytes[])[] = [
    valid,
    valid,
    valid,
    mutated,
    async () => [await signed(true, false)],
    () => [sampleBytes(draw, draw(40))],
    () => (draw(15) === 0 ? flood() : [faucetRequest(anyAddress(draw))]),
    () => [mutate(faucetRequest(anyAddress(draw)), draw)],
    () => [anyControl()],
    () => [mutate(anyControl(), draw)],
    () => (earlier.length === 0 ? [] : [pick(earlier, draw)]),
  ];

  return {
    genuine,
    async payloads(): Promise<Bytes[]> {
      const start = earlier.length;
      for (let left = draw(6); left > 0; left--) earlier.push(...(await pick(kinds, draw)()));
      const payloads = earlier.slice(start);
      return draw(15) === 0 ? payloads.reverse() : payloads;
    },
  };
}
