/**
 * A load generator for the ledger. Both subcommands print their result as JSON.
 *
 * - `node crowd.mjs submit LINK COUNT` sends one coin from each of COUNT new accounts to a single account, in batches, and
 *   follows the ledger until the transfers are final.
 * - `node crowd.mjs follow LINK HEIGHT` derives the state at HEIGHT, starting from block 1.
 */
import { generateKeyPairSync, sign } from "node:crypto";
import { writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { createClient } from "roundtable/sdk";
import { accountOf, applyBlock, emptyState, FIRST_BALANCE, signedText, stateHash } from "./state.mjs";

const NAMESPACE = 7;
const BATCH = 250;

const [task, link, number] = process.argv.slice(2);
if (!["submit", "follow"].includes(task) || !(Number(number) > 0)) {
  console.error("Usage: node crowd.mjs submit LINK COUNT, or node crowd.mjs follow LINK HEIGHT");
  process.exit(1);
}
const client = createClient(link, { timeoutMs: 120_000 });
const { networkId } = await client.getTable();
const state = emptyState(networkId);
const receiver = keyOf(generateKeyPairSync("ed25519"));

if (task === "submit") await submit(Number(number));
else {
  while (state.height < Number(number)) {
    const blocks = await client.getNamespaceBlocks({ namespace: NAMESPACE, from: state.height + 1, count: 256 });
    if (blocks.length === 0) await setTimeout(500);
    for (const block of blocks) if (state.height < Number(number)) applyBlock(state, block);
  }
  console.log(JSON.stringify({ height: state.height, hash: stateHash(state) }));
}

async function submit(count) {
  const times = new Map();
  const followed = follow(times, count);
  const ids = [];
  while (ids.length < count) {
    const batch = Array.from({ length: Math.min(BATCH, count - ids.length) }, transfer);
    for (const result of await client.submitBatch(batch.map((payload) => ({ payload, namespace: NAMESPACE })))) {
      if (!("id" in result)) throw new Error(`${result.code}: ${result.detail}`);
      ids.push(result.id);
    }
    console.log(JSON.stringify({ accepted: ids.length }));
  }
  await followed;
  const { text } = await client.waitForReceipt({ id: ids[0] });
  writeFileSync("receipt.json", text);
  console.log(
    JSON.stringify({
      height: state.height,
      hash: stateHash(state),
      received: accountOf(state, receiver).balance - FIRST_BALANCE,
      finalOnce: ids.filter((id) => times.get(id) === 1).length,
    }),
  );
}

/** Resolves when `count` different transactions are final. Records in `times` how often each ID occurs in the chain. */
function follow(times, count) {
  return new Promise((done, fail) => {
    const stop = client.watchNamespace({
      namespace: NAMESPACE,
      onBlock(block) {
        applyBlock(state, block);
        for (const id of block.txIds) times.set(id, (times.get(id) ?? 0) + 1);
        if (times.size < count) return;
        stop();
        done();
      },
      onError(error) {
        if (error.retryable) return;
        stop();
        fail(error);
      },
    });
  });
}

/** Each transfer comes from a new account, so the transfers are valid in any order. */
function transfer() {
  const pair = generateKeyPairSync("ed25519");
  const payment = { from: keyOf(pair), to: receiver, amount: 1, nonce: 0 };
  const signature = sign(null, Buffer.from(signedText(networkId, payment)), pair.privateKey).toString("hex");
  return JSON.stringify({ ...payment, signature });
}

/** The last 32 bytes of the DER form are the key. Node 20 can deadlock when it exports a new key as JWK. */
function keyOf({ publicKey }) {
  return publicKey.export({ format: "der", type: "spki" }).subarray(-32).toString("hex");
}
