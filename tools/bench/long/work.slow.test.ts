/** Checks that the number of records read from a browser's store does not grow with the length of the chain. */
import "fake-indexeddb/auto";
import { beforeAll, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { CHANGING_SET_VERSION } from "@/lib/protocol/chain/genesis";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { SigningKey } from "@/lib/protocol/crypto/signer";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { bootNode } from "@/lib/validator/machine/boot";
import { historyOf } from "@/lib/validator/recording/describe";
import { createMessageVerifier } from "@/lib/validator/runtime/messageVerifier";
import { readLog } from "@/lib/validator/runtime/readLog";
import { receiptOf } from "@/lib/validator/runtime/receipt";
import { realClock } from "@/lib/validator/runtime/testing/testNetwork";
import { createSeat, openSeat, seatName } from "@/lib/validator/storage/seats";
import { createChainWriter, foundWorld } from "@/tools/bench/chain/signedChain";

/** Small index runs, so that even a short log has several levels of them. */
const SHAPE = { runIds: 256, bucketIds: 64, levels: 5 };
const LENGTHS = [100, 1_000] as const;
/** Generous enough for a busy machine. */
const TIMEOUT_MS = 60_000;

let records = 0;

beforeAll(() => {
  const { prototype } = IDBObjectStore;
  for (const name of ["get", "getAll", "getAllKeys", "openKeyCursor"] as const) {
    const read = prototype[name] as (...args: unknown[]) => IDBRequest<unknown>;
    const counted = function (this: IDBObjectStore, ...args: unknown[]) {
      const request = read.apply(this, args);
      request.addEventListener("success", () => {
        records += Array.isArray(request.result) ? request.result.length : 1;
      });
      return request;
    };
    Object.assign(prototype, { [name]: counted });
  }
});

async function readBy(work: () => Promise<unknown>): Promise<number> {
  records = 0;
  await work();
  return records;
}

/** The number of records that each operation reads from a chain of this length. */
async function costsAt(blocks: number) {
  const world = await foundWorld({ version: CHANGING_SET_VERSION, seats: 1, roomCode: "BENCH000", genesisTimeMs: 0 });
  const [key, vrfSecret] = [world.keys[0] as SigningKey, world.vrfSecrets[0] as Bytes];
  const identity = {
    roomCode: "BENCH000",
    signingKey: { type: "raw", secretKey: new Uint8Array(32) },
    vrfSecret,
    purpose: "observer",
    createdAtMs: 0,
  } as const;
  const created = await createSeat(identity, key.publicKey, { shape: SHAPE });
  await createChainWriter(world, { txBytes: 32, certifiedEvery: 16, atOnce: 64 }).growTo(created, blocks);
  await created.settled();
  created.close();
  const reopen = () => openSeat(seatName("BENCH000", key.publicKey), { shape: SHAPE });
  const opening = await readBy(async () => {
    const store = await reopen();
    const { tip } = await store.boot();
    await readLog(store, tip?.header.logSize ?? 0);
    await historyOf(store, tip?.header.height ?? 0);
    store.close();
  });
  const store = await reopen();
  const image = await store.boot();
  const log = present(await readLog(store, image.tip?.header.logSize ?? 0), "the log of a whole store");
  const { table, signedGenesis } = world;
  const { node } = bootNode({ table, signedGenesis, image, log, signingKey: null, restarted: true }, realClock.now());
  const [oldest] = (await store.log(0, 1)).ids;
  const id = present(oldest, "the first transaction");
  // The first lookup loads the ID index, which later lookups reuse.
  const firstLookUp = await readBy(() => store.find([id]));
  const unknown = await readBy(() => store.find(["ab".repeat(32) as TxId]));
  const verifier = createMessageVerifier(createVerifier(globalThis.crypto.subtle));
  const receipt = await readBy(async () => expect(await receiptOf(store, verifier, node, id)).not.toBeNull());
  store.close();
  return { opening, firstLookUp, unknown, receipt };
}

test(
  "opening a store, finding a transaction and proving it read about as many records with 1,000 blocks as with 100",
  async () => {
    const [short, long] = [await costsAt(LENGTHS[0]), await costsAt(LENGTHS[1])];
    // The number of log tiles and index runs that are read grows logarithmically.
    const FEW = 16;
    expect(long.opening).toBeLessThan(short.opening + FEW);
    expect(long.firstLookUp).toBeLessThan(short.firstLookUp + FEW);
    expect(long.unknown).toBeLessThan(FEW);
    expect(long.receipt).toBeLessThan(short.receipt + FEW);
  },
  TIMEOUT_MS,
);
