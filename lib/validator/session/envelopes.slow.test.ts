import { expect, onTestFinished, test, vi } from "vitest";
import { present } from "@/lib/base/assert";
import { ANSWERS_NAMESPACE } from "@/lib/protocol/chain/envelopeTags";
import type { TxId } from "@/lib/protocol/chain/ids";
import { PRESETS } from "@/lib/protocol/chain/params";
import { attemptAfter } from "@/lib/protocol/chain/pinned";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { TRANSACTION_VERSION } from "@/lib/protocol/chain/transaction";
import { nextTask } from "@/lib/trace/nextTask";
import type { EnvelopeStatus } from "@/lib/validator/port/envelopes";
import { openingOf, sealFor } from "./envelopes";
import { ownEnvelopesOf } from "./ownEnvelopes";
import { createChain } from "./testing/sealingSession";

const plainOf = (text: string) => ({ namespace: 7, salt: new Uint8Array(0), payload: new TextEncoder().encode(text) });
const opened = (text: string) => ({ state: "opened", payload: plainOf(text).payload });

test("a tab reports each stage of a sealed transaction: pending, collecting decryption shares, and decrypted", async () => {
  const { session, finals, idOf, add, respond: answer } = createChain();
  const tx = await sealFor(session, plainOf("bid 42"));
  const seen: EnvelopeStatus[] = [];
  const opening = openingOf(session, idOf(tx), (status) => seen.push(status));
  await expect.poll(() => seen.at(-1)).toEqual({ type: "pending" });
  const block = add([tx]);
  await expect.poll(() => seen.at(-1)).toMatchObject({ shares: 0, needed: 2 });
  add([answer(block, 3)]);
  await expect.poll(() => seen.at(-1)).toMatchObject({ shares: 1, needed: 2 });
  add([answer(block, 0)]);
  expect(await opening).toMatchObject(opened("bid 42"));
  expect(seen.at(-1)).toMatchObject({ type: "resolved", height: 3 });
  expect(finals.size).toBe(0);
});

test("a sealed transaction from before a validator set change is decrypted once the block with its shares is backfilled", async () => {
  const { session, state, idOf, add, respond: answer, addSeat } = createChain();
  const tx = await sealFor(session, plainOf("old"));
  const block = add([tx]);
  add([answer(block, 0), answer(block, 1)]);
  addSeat();
  state.missing.add(2);
  const seen: EnvelopeStatus[] = [];
  const opening = openingOf(session, idOf(tx), (status) => seen.push(status));
  await expect.poll(() => seen.at(-1)).toMatchObject({ type: "waiting", shares: 0 });
  state.missing.clear();
  expect(await opening).toMatchObject(opened("old"));
});

test("a tab encrypts and submits its sealed transaction again if a validator set change has made it undecryptable", async () => {
  const { session, state, idOf, add, respond: answer, addSeat } = createChain();
  const own = ownEnvelopesOf(session);
  const resealed: TxId[] = [];
  const { txId } = await own.submit(plainOf("twice"), { onResealed: (id) => resealed.push(id) });
  addSeat();
  add(state.submitted.splice(0));
  await expect.poll(() => resealed.length).toBe(1);
  const block = add(state.submitted);
  add([answer(block, 4), answer(block, 1)]);
  expect(await own.outcome(txId)).toMatchObject({ ...opened("twice"), id: state.submitted.map(idOf)[0] });
  expect(own.store.getState().get(txId)).toMatchObject({
    status: { opening: { state: "void", reason: "former-set" } },
    successor: resealed[0],
  });
});

test("a tab reports an earlier page's sealed transaction as void after a validator set change, and submits nothing", async () => {
  const { session, state, idOf, add, addSeat } = createChain();
  const tx = await sealFor(session, plainOf("lost"));
  addSeat();
  add([tx]);
  expect(await ownEnvelopesOf(session).adopt(idOf(tx))).toMatchObject({ state: "void", reason: "former-set" });
  expect(state.submitted).toEqual([]);
});

test.each([
  ["fast", 304],
  ["live", 308],
  ["lecture", 332],
  ["whitepaper", 780],
] as const)(
  "with the timing preset %s, a tab refuses to seal a transaction once its newest block is more than %i s old",
  async (preset, seconds) => {
    vi.useFakeTimers({ toFake: ["Date"] });
    onTestFinished(() => void vi.useRealTimers());
    const { session, state, add } = createChain(256, preset);
    const submit = () => ownEnvelopesOf(session).submit(plainOf("bid"));
    // The genesis counts as the newest block at first.
    for (const sent of [1, 2]) {
      vi.setSystemTime(Date.now() + 1_000 * seconds);
      await submit();
      vi.setSystemTime(Date.now() + 1);
      await expect(submit()).rejects.toMatchObject({ code: "stale" });
      expect(state.submitted).toHaveLength(sent);
      add([]);
    }
  },
);

test("a tab refuses to seal a transaction while its clock is far behind the timestamp of its newest block", async () => {
  const { session } = createChain();
  const record = present(session.store.getState().record ?? undefined, "a record");
  const genesis = { ...record.genesis, genesisTimeMs: Date.now() + 3_600_000 };
  session.store.setState({ record: { ...record, genesis } });
  await expect(sealFor(session, plainOf("bid"))).rejects.toThrow("in the future");
});

test.each([
  ["disabled", false],
  ["enabled", true],
])(
  "a tab can seal a transaction on a table that has just started from a day-old genesis file, with the API %s",
  async (_, api) => {
    const { session } = createChain();
    const record = present(session.store.getState().record ?? undefined, "a record");
    const genesis = { ...record.genesis, genesisTimeMs: Date.now() - 86_400_000 };
    session.store.setState({ record: { ...record, genesis, attempt: attemptAfter({ genesis, api }, Date.now()) } });
    expect(await sealFor(session, plainOf("bid"))).toMatchObject({ namespace: 7 });
  },
);

test("a lagging tab catches up before it re-encrypts a sealed transaction that a validator set change made undecryptable", async () => {
  const { session, state, add, respond: answer, addSeat } = createChain();
  const own = ownEnvelopesOf(session);
  const { txId } = await own.submit(plainOf("late"));
  state.behindMs = 3_600_000;
  addSeat();
  add(state.submitted.splice(0));
  await expect.poll(() => own.store.getState().get(txId)?.status.type).toBe("resolved");
  await nextTask();
  expect([state.submitted, own.store.getState().get(txId)?.error]).toEqual([[], undefined]);
  state.behindMs = 0;
  add([]);
  await expect.poll(() => state.submitted.length).toBe(1);
  const block = add(state.submitted);
  add([answer(block, 4), answer(block, 1)]);
  expect(await own.outcome(txId)).toMatchObject(opened("late"));
});

test("decrypting eight sealed transactions of one block reads each block only once, and yields to the event loop", async () => {
  const { session, state, idOf, add, respond: answer } = createChain();
  const texts = Array.from({ length: 8 }, (_, at) => `bid ${at}`);
  const body = await Promise.all(texts.map((text) => sealFor(session, plainOf(text))));
  const block = add(body);
  add([answer(block, 0), answer(block, 1)]);
  state.asked = 0;
  let hasYielded = false;
  // Each job seems to take a whole time slice, however fast this machine is.
  let ticks = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => 10 * ticks++);
  onTestFinished(() => clock.mockRestore());
  void nextTask().then(() => {
    hasYielded = true;
  });
  const openings = await Promise.all(body.map((tx) => openingOf(session, idOf(tx), undefined, { height: 1 })));
  expect(openings).toMatchObject(texts.map(opened));
  expect(hasYielded).toBe(true);
  // Each envelope looks up the validator sets, and the two blocks are read once.
  expect(state.asked).toBe(texts.length + 2);
});

test("aborting the wait for a decryption rejects with AbortError, and unsubscribes from new blocks", async () => {
  const { session, finals } = createChain();
  const stop = new AbortController();
  const opening = openingOf(session, hashOf("unknown"), () => stop.abort(), { signal: stop.signal });
  await expect(opening).rejects.toMatchObject({ name: "AbortError" });
  expect(finals.size).toBe(0);
});

test("sealing and decrypting report their failures with the codes pruned, not-sealed, malformed, oversize and sealing-off", async () => {
  const { session, state, idOf, add } = createChain();
  const codeOf = (call: Promise<unknown>) => call.catch(({ code }) => code);
  const ordinary = { version: TRANSACTION_VERSION, ...plainOf("open") };
  const envelope = await sealFor(session, plainOf("pruned"));
  add([envelope]);
  add([ordinary]);
  state.first = 2;
  expect(await codeOf(openingOf(session, idOf(envelope)))).toBe("pruned");
  expect(await codeOf(openingOf(session, idOf(ordinary)))).toBe("not-sealed");
  expect(await codeOf(sealFor(session, plainOf("")))).toBe("malformed");
  expect(await codeOf(sealFor(session, { ...plainOf("bid"), namespace: ANSWERS_NAMESPACE }))).toBe("malformed");
  expect(await codeOf(sealFor(session, plainOf("x".repeat(PRESETS.live.maxTxBytes - 100))))).toBe("oversize");
  expect(await codeOf(sealFor(createChain(0).session, plainOf("bid")))).toBe("sealing-off");
});
