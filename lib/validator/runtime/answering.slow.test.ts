/** P38 with whole validators: real keys, envelopes and stores. */
import { describe, expect, onTestFinished, test } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { toText } from "@/lib/base/plainText";
import { ENVELOPE_TAG, isAnswer, isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { PublicKey, TxId } from "@/lib/protocol/chain/ids";
import { type Params, PRESETS, sealedTxBytesMin, unboundedParams } from "@/lib/protocol/chain/params";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { answerIn, answerTo, answerTransaction, splitEntries } from "@/lib/protocol/envelope/answer";
import { seal, sealedPayloadMax } from "@/lib/protocol/envelope/envelope";
import { createOpener } from "@/lib/protocol/envelope/opener";
import { NOBLE_PRIMITIVES } from "@/lib/protocol/envelope/primitives";
import { addToPool } from "@/lib/protocol/mempool/pool";
import { hasAnswered } from "@/lib/validator/machine/state/answeringState";
import { finalTableAt } from "@/lib/validator/machine/state/sets";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { replayRecording, writeRecording } from "@/lib/validator/recording/replay";
import { createTestNetwork, finalHeight, type TestHost, type TestNetwork } from "./testing/testNetwork";

let network: TestNetwork;

async function start(params: Partial<Params> = {}, newcomers = 0): Promise<void> {
  const sealing = unboundedParams({ ...PRESETS.fast, idleMs: 50, sealedMax: 256, ...params });
  network = await createTestNetwork(4, sealing, newcomers);
  onTestFinished(() => network.stop());
  await network.until(() => network.hosts.every((each) => finalHeight(each) > 0));
}

const host = (index: number): TestHost => present(network.hosts[index], "a host");

function sealed(text: string): Transaction {
  const secret = crypto.getRandomValues(new Uint8Array(32));
  return seal(NOBLE_PRIMITIVES, host(0).runner.node.table, txOf(text), secret);
}

const heightOf = (at: TestHost, tx: Transaction): number | undefined => {
  const id = txIdOf(network.table.networkId, tx);
  return at.notes.flatMap((note) => (note.type === "final" && note.txIds.includes(id) ? [note.tip.height] : []))[0];
};

/** Submits in order, and waits until the last transaction is final at host 0. */
async function finalize(txs: readonly Transaction[], origin = 0): Promise<number> {
  const last = present(txs.at(-1), "a transaction");
  const answers = await Promise.all(txs.map((tx) => host(origin).runner.submit(tx)));
  expect(answers.filter(({ ok }) => !ok)).toEqual([]);
  await network.until(() => heightOf(host(0), last) !== undefined);
  return present(heightOf(host(0), last), "a height");
}

/** Waits until these hosts have passed the height and owe nothing, and host 0 has the blocks with their answers. */
async function answered(height: number, hosts: readonly TestHost[] = network.hosts): Promise<void> {
  await network.until(() =>
    hosts.every((each) => finalHeight(each) > height && hasAnswered(each.runner.node.answering)),
  );
  const tip = Math.max(...hosts.map(finalHeight));
  await network.until(() => finalHeight(host(0)) >= tip);
}

async function chain() {
  await host(0).runner.stored();
  const blocks = await host(0).runner.store.blocks(1, 10_000, 2 ** 30);
  return blocks.map((block) => ({ ...block, body: present(block.body, "a body") }));
}

/** The seats of the final answers to a block, with repetitions. */
const seatsThatAnswered = async (height: number): Promise<number[]> =>
  (await chain())
    .flatMap(({ body }) => body.map(answerIn))
    .flatMap((answer) => (answer?.height === height ? [answer.seat] : []))
    .toSorted();

/** What a reader of the whole chain makes of each envelope. */
async function opened(): Promise<string[]> {
  const opener = createOpener(NOBLE_PRIMITIVES, network.table.params);
  for (const block of await chain()) {
    const isWanted = (_: unknown, at: number) =>
      isAnswer(network.table.params, present(block.body[at], "a transaction"));
    opener.addAnswers(block.header.height, block.txIds.filter(isWanted), block.body.filter(isWanted));
    opener.addBlock(block, finalTableAt(host(0).runner.node, block.header.height));
  }
  return opener
    .take()
    .flatMap(({ openings }) => openings.filter((opening) => opening !== null))
    .map((opening) => (opening.state === "opened" ? new TextDecoder().decode(opening.payload) : opening.reason));
}

/** Holds back every signature of this host's answers until the returned function is called. */
function holdAnswers({ keys: { signing } }: TestHost): () => void {
  const { sign } = signing;
  let release = (): void => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  Object.assign(signing, {
    async sign(bytes: Parameters<typeof sign>[0]) {
      if (new TextDecoder().decode(bytes).startsWith("rt/sealed/answer")) await released;
      return sign(bytes);
    },
  });
  return release;
}

test.each([4, 16, 64])(
  "P1: with %i validators, the smallest allowed `maxTxBytes` fits a sealed payload of 1,000 bytes, or 32 decryption shares",
  (seats) => {
    const params = { maxTxBytes: sealedTxBytesMin(seats) };
    expect(sealedPayloadMax(params, seats, 16)).toBeGreaterThanOrEqual(1_000);
    const entry = { txId: hashOf<TxId>("an envelope"), share: new Uint8Array(32) };
    expect(splitEntries(params, Array(32).fill(entry))).toHaveLength(1);
  },
);

describe("P38: with sealed transactions, validators", () => {
  test("each publish one decryption share for a final transaction, even with a submitter allowlist and a full disk", async () => {
    await start({ submitters: [] });
    host(2).runner.storageFull(true);
    const height = await finalize([sealed("buy")]);
    await answered(height);
    expect(await seatsThatAnswered(height)).toEqual([0, 1, 2, 3]);
    expect(await opened()).toEqual(["buy"]);
    expect(host(1).notes.filter((note) => note.type === "pooled" && note.own)).toEqual([]);
  });

  test("record their inputs for debugging in a form that can be replayed and that omits the VRF secret key", async () => {
    await start();
    await answered(await finalize([sealed("buy")]));
    const lines = [...writeRecording(present(host(1).recorder.recording(), "a recording"))];
    expect(replayRecording(lines)).toMatchObject({ ok: true });
    const text = lines.join("\n");
    const { vrfSecret } = host(1).keys;
    expect(text).toContain("envelopesAnswered");
    for (const form of [toHex(vrfSecret), btoa(String.fromCharCode(...vrfSecret)).slice(0, 40)])
      expect(text).not.toContain(form);
  });

  test("leak no decryption share into their exported events or inputs before the transaction is final", async () => {
    await start();
    const { runner, recorder, tracer, keys } = host(1);
    // Without its links, the validator holds the envelope but cannot finalize it.
    for (const other of [0, 2, 3]) network.cut(1, other);
    const tx = sealed("buy");
    await runner.submit(tx);
    const id = txIdOf(network.table.networkId, tx);
    const share = present(answerTo(NOBLE_PRIMITIVES, network.table, 1, keys.vrfSecret, id, tx)?.share, "a share");
    const exported = () =>
      [...writeRecording(present(recorder.recording(), "a recording")), toText(tracer.events)].join();
    expect([id, toHex(share)].map((hex) => exported().includes(hex))).toEqual([true, false]);

    for (const other of [0, 2, 3]) network.link(1, other);
    await network.until(() => runner.node.answering.signed.size > 0);
    expect(exported().includes(toHex(share)), "the search finds a published share").toBe(true);
  });

  test("publish only their outstanding decryption shares after a restart, even if a block has forged shares in their name", async () => {
    await start();
    const first = await finalize([sealed("first")]);
    await answered(first);
    const release = holdAnswers(host(3));
    const second = await finalize([sealed("second")]);
    // A faulty proposer orders an answer in the name of seat 3, which covers the envelope.
    const { blockId, txIds } = present((await chain())[second - 1], "the envelope's block");
    const entries = txIds.map((txId) => ({ txId, share: null }));
    const forged = answerTransaction({ height: second, blockId, seat: 3, entries }, new Uint8Array(64));
    const forgedId = txIdOf(network.table.networkId, forged);
    for (const { runner } of network.hosts) addToPool(runner.node.pool, "guest 0", forgedId, forged);
    await network.until(() => host(3).tables.ids.includes(forgedId));
    await host(3).runner.stored();
    network.restart(3);
    const { answering } = host(3).runner.node;
    await network.until(() => answering.unseen.size === 0);
    expect([...answering.owed.keys()]).toEqual([second]);
    release();
    await answered(second);
    expect(await seatsThatAnswered(first)).toEqual([0, 1, 2, 3]);
    expect(await seatsThatAnswered(second), "the forged answer and the real one").toEqual([0, 1, 2, 3, 3]);
  });

  test("publish their decryption shares for a block that they received by sync", async () => {
    await start({ roundMs: 250 });
    for (const other of [0, 1, 2]) network.cut(3, other);
    const height = await finalize([sealed("buy")]);
    await answered(height + 2, network.hosts.slice(0, 3));
    for (const other of [0, 1, 2]) network.link(3, other);
    await answered(height);
    expect(await seatsThatAnswered(height)).toEqual([0, 1, 2, 3]);
  });

  test("include at most `sealedMax` per block from a flood of malformed transactions, and let another node's transaction go ahead", {
    tags: "long",
  }, async () => {
    await start({ sealedMax: 4 });
    const flood = Array.from({ length: 60 }, (_, i) => ({ ...txOf(""), payload: Uint8Array.of(...ENVELOPE_TAG, i) }));
    // A dishonest origin ignores its quota of envelopes.
    const { node } = host(1).runner;
    for (const tx of flood) addToPool(node.pool, "own", txIdOf(node.table.networkId, tx), tx);
    const otherHeight = await finalize([sealed("buy")], 2);
    await network.until(() => flood.every((tx) => heightOf(host(0), tx) !== undefined));
    const floodHeight = Math.max(...flood.map((tx) => heightOf(host(0), tx) ?? 0));
    await answered(floodHeight);
    expect(otherHeight).toBeLessThan(floodHeight - 5);
    const counts = (await chain()).map(({ body }) => body.filter((tx) => isEnvelope(network.table.params, tx)).length);
    expect(Math.max(...counts)).toBe(4);
    expect((await opened()).toSorted()).toEqual(["buy", ...flood.map(() => "malformed")]);
  });

  test("replace a validator only after a quorum has published decryption shares, and the replaced validator still publishes its shares", async () => {
    await start({ submitters: [], roundMs: 250 }, 1);
    const [releaseOne, releaseLeaver] = [holdAnswers(host(1)), holdAnswers(host(3))];
    const height = await finalize([sealed("buy")]);
    const newcomer = toHex(host(4).keys.signing.publicKey) as PublicKey;
    for (const seat of [0, 1, 2, 3]) host(seat).runner.vouch(newcomer, 3);
    // A proposer has tried the change, and the table has gone on without it.
    await network.until(() => host(0).runner.node.answering.retry !== null);
    const tried = finalHeight(host(0));
    await network.until(() => finalHeight(host(0)) > tried + 1);
    expect(host(0).runner.node.sets).toHaveLength(1);
    releaseOne();
    await network.until(() => network.hosts.every(({ runner }) => runner.node.sets.length === 2));
    expect(await seatsThatAnswered(height)).toEqual([0, 1, 2]);
    releaseLeaver();
    await answered(await finalize([sealed("sell")]));
    expect(await seatsThatAnswered(height)).toEqual([0, 1, 2, 3]);
    expect(await opened()).toEqual(["buy", "sell"]);
    expect(network.hosts.flatMap(({ stops, blamed }) => [...stops, ...blamed])).toEqual([]);
  });
});
