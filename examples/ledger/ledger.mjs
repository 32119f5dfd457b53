/**
 * A small rollup. `node ledger.mjs LINK` derives the ledger's state up to the newest block and prints the state hash.
 * `node ledger.mjs LINK ACCOUNT AMOUNT` also sends AMOUNT coins to ACCOUNT. LINK is the table's link with its network ID.
 */
import { createPrivateKey, createPublicKey, generateKeyPairSync, randomBytes, sign } from "node:crypto";
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { createClient } from "roundtable/sdk";
import { accountOf, applyBlock, emptyState, signedText, stateHash } from "./state.mjs";

const NAMESPACE = 7;
const STATE = "ledger-state.json";
const KEY = "ledger-key.pem";

const [link, to, amount] = process.argv.slice(2);
const isPayment = /^[0-9a-f]{64}$/.test(to) && /^[1-9]\d{0,14}$/.test(amount);
if (link === undefined || (to !== undefined && !isPayment)) stop("Usage: node ledger.mjs LINK [ACCOUNT AMOUNT]");
process.once("uncaughtException", ({ message }) => stop(message));

const saved = readState();
// With the checkpoint, the client refuses a chain that does not continue the saved state.
let point = saved !== null && link.includes(saved.networkId) ? saved.checkpoint : null;
const checkpoint = { load: () => point, save: (newer) => (point = newer) };
const client = createClient(link, { checkpoint });
const { networkId } = await client.getTable();
const state = saved?.networkId === networkId ? saved : emptyState(networkId);

const key = openKey();
const own = createPublicKey(key).export({ format: "der", type: "spki" }).subarray(-32).toString("hex");
await followTo((await client.getHead()).header.height);
if (to !== undefined) {
  const { sent } = accountOf(state, own);
  const transfer = { from: own, to, amount: Number(amount), nonce: sent };
  const signature = sign(null, Buffer.from(signedText(networkId, transfer)), key).toString("hex");
  // A skipped transfer leaves its nonce unused. Without a new salt, the same transfer would not be ordered again.
  const { id } = await client.submit(JSON.stringify({ ...transfer, signature }), NAMESPACE, randomBytes(16));
  await followTo((await client.waitForReceipt({ id })).height);
  if (accountOf(state, own).sent === sent)
    console.error("The ledger skipped this transfer: the recipient is your own account, or your balance is too low.");
}
writeFileSync(STATE, JSON.stringify({ ...state, checkpoint: point }));
console.log(`height   ${state.height}\nstate    ${stateHash(state)}`);
console.log(`account  ${own}\nbalance  ${accountOf(state, own).balance}`);

/** Applies the blocks from `state.height + 1` up to and including `height`. */
function followTo(height) {
  if (state.height >= height) return;
  return new Promise((done, fail) => {
    const stop = client.watchNamespace({
      namespace: NAMESPACE,
      from: state.height + 1,
      onBlock(block) {
        applyBlock(state, block);
        if (state.height < height) return;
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

/** Returns null if the state file is missing or incomplete. The caller then derives the state from block 1. */
function readState() {
  try {
    return JSON.parse(readFileSync(STATE, "utf8"));
  } catch {
    return null;
  }
}

function stop(message) {
  console.error(message);
  process.exit(1);
}

function openKey() {
  if (!existsSync(KEY)) {
    const { privateKey } = generateKeyPairSync("ed25519");
    const isIgnored = existsSync(".gitignore") && readFileSync(".gitignore", "utf8").includes(KEY);
    if (!isIgnored) appendFileSync(".gitignore", `\n${KEY}\n`);
    writeFileSync(KEY, privateKey.export({ type: "pkcs8", format: "pem" }), { mode: 0o600 });
  }
  return createPrivateKey(readFileSync(KEY, "utf8"));
}
