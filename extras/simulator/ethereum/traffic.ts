/** Ethereum traffic that fills all parts of a snapshot: accounts, code, storage, the queue, grants and opened transactions. */
import { fromPublicKey } from "ox/Address";
import { fromCreate } from "ox/ContractAddress";
import { concat, fromNumber, type Hex } from "ox/Hex";
import { getPublicKey, sign } from "ox/Secp256k1";
import { getSignPayload, serialize } from "ox/TxEnvelopeEip1559";
import { faucetRequest } from "@/extras/ethereum/chain/faucet";
import { noise, wellFormed } from "@/extras/simulator/faults/envelopeMakers";
import { submitTo } from "@/extras/simulator/hosts/load";
import { chance, integer, pick, type Random, randomStream } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { present } from "@/lib/base/assert";
import { type Bytes, fromHex } from "@/lib/base/bytes";
import { remember } from "@/lib/base/recent";
import { defaultEvm, defaultRules, type EvmParams, sortedEvm } from "@/lib/protocol/chain/evmParams";
import type { StateRun } from "./types";

const CHAIN_ID = 64;
const word = (value: number): Hex => fromNumber(value, { size: 32 });
export const addressOf = (value: number): Hex => fromNumber(0x1000 + value, { size: 20 });

export const SENDERS = [1, 2, 3, 4, 5].map(word).map((privateKey) => ({
  privateKey,
  address: fromPublicKey(getPublicKey({ privateKey })),
}));
type Sender = (typeof SENDERS)[number];

/** Creates a contract that stores its second argument at its first, and the hash of the ninth last block at slot 255. */
const CREATION: Hex = "0x60016001556f60203560003555600943034060ff55005f5260106010f3";

export const evmParamsOf = (random: Random): EvmParams =>
  sortedEvm({
    ...defaultEvm(),
    blockSeconds: pick(random, [0, 0, 1] as const),
    accounts: SENDERS.map(({ address }) => ({ address, balance: String(10n ** 30n) })),
    rules: { ...defaultRules(), chainId: CHAIN_ID, workPerSecond: 10_000_000, idleSeconds: pick(random, [0, 3]) },
  });

/** A client submits a few payloads to a random host. */
export function sendTraffic({ world, reference, engine, genesis, exposed }: StateRun): void {
  const random = streamOf(world, "traffic");
  const host = pick(random, world.hosts);
  function submit(payload: Bytes, isSealed = false): void {
    if (host.node === null || host.paused !== null) return;
    const plain = { version: 1, namespace: genesis.params.namespace, salt: noise(random, 8), payload };
    submitTo(world, host, isSealed ? wellFormed(world, host.node.table, plain, noise(random, 32)) : plain, true);
  }
  const sender = pick(random, SENDERS);
  const state = present(reference.stateAt(reference.head().number), "the newest state");
  const { nonce } = engine.account(state, sender.address);
  // E13: with too high a nonce, the transaction is opened and skipped. Clients then repeat it without an envelope.
  if (host.node?.table.params.sealedMax && chance(random, 0.2))
    submit(signed(reference.chainId, sender, nonce + pick(random, [0, 1, 4]), 1), true);
  for (let i = 0, count = integer(random, 1, 3); i < count; i++)
    submit(signed(reference.chainId, sender, nonce + i, 0));
  if (exposed.length > 0) submit(pick(random, exposed));
  if (chance(random, 0.2)) submit(faucetRequest(addressOf(integer(random, 0, 7))));
}

/** Signing is slow, so all runs with one chain ID draw from the same few hundred transactions. */
const transactions = new Map<string, Bytes>();
const TRANSACTIONS_MAX = 10_000;

function signed(chainId: number, { privateKey, address }: Sender, nonce: number, variant: number): Bytes {
  const id = `${address} ${nonce} ${variant}`;
  const known = transactions.get(`${chainId} ${id}`);
  if (known !== undefined) return known;
  const random = randomStream(0, id);
  const create = { data: CREATION };
  const store = {
    to: fromCreate({ from: pick(random, SENDERS).address, nonce: 0n }),
    data: concat(word(integer(random, 0, 15)), word(integer(random, 0, 2))),
  };
  const pay = { to: addressOf(integer(random, 0, 255)), value: 1n };
  // The opcode INVALID uses up the allowance of work, so later transactions wait in the queue.
  const burn = { data: "0xfe", gas: 15_000_000n } as const;
  const call = nonce === 0 ? create : pick(random, [create, store, store, store, store, store, pay, pay, pay, burn]);
  const terms = { chainId, nonce: BigInt(nonce), maxFeePerGas: 10n ** 15n + BigInt(variant), gas: 200_000n };
  const unsigned = { ...terms, ...call, type: "eip1559" } as const;
  const signature = sign({ payload: getSignPayload(unsigned), privateKey, extraEntropy: false });
  const raw = fromHex(serialize(unsigned, { signature }).slice(2));
  remember(transactions, `${chainId} ${id}`, raw, TRANSACTIONS_MAX);
  return raw;
}
