/** Test support: a tab at a table that takes sealed transactions. The test makes the blocks. */
import { present } from "@/lib/base/assert";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { createListeners } from "@/lib/base/listeners";
import { configOf, withSet } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import type { SeatStep, StoredBlock } from "@/lib/protocol/chain/proof";
import { hashOf, sampleFinalized, sampleHeader, seededDraw } from "@/lib/protocol/chain/testing/samples";
import { TRANSACTION_VERSION, type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { answerBytes, answerTo, answerTransaction } from "@/lib/protocol/envelope/answer";
import { NOBLE_PRIMITIVES as p } from "@/lib/protocol/envelope/primitives";
import { blockAt, final } from "@/lib/trace/testing/fixtures";
import { numbered } from "@/lib/trace/testing/testFacts";
import type { TraceEvent } from "@/lib/trace/trace";
import type { NodeResponse, Question } from "@/lib/validator/port/port";
import type { SealingSession } from "@/lib/validator/session/envelopes";
import { createNodeClient, type WorkerLike } from "@/lib/validator/session/node";
import { initialState } from "@/lib/validator/session/state";
import { createTabStore } from "@/lib/validator/session/store";

const secrets = Array.from({ length: 5 }, (_, seat) => ({
  signing: fromHex(hashOf(`signing key ${seat}`)),
  vrf: fromHex(hashOf(`VRF key ${seat}`)),
}));
const keyOf = (secret: Bytes) => toHex(p.publicKeyOf(secret)) as PublicKey;
const FIVE = secrets.map(({ signing, vrf }, seat) => ({
  signingKey: keyOf(signing),
  vrfKey: keyOf(vrf),
  name: `Seat ${seat}`,
}));

/** A session whose validator serves the blocks that a test makes, with real envelopes and answers. */
export function createChain(sealedMax = 256, preset: keyof typeof PRESETS = "live") {
  const draw = seededDraw(1);
  const params = unboundedParams({ ...PRESETS[preset], sealedMax });
  const validators = FIVE.slice(0, 4);
  const genesis = { version: 3, roomCode: "7QK4MZ2X", name: "Tea", params, genesisTimeMs: Date.now(), validators };
  let table = configOf(genesis);
  const state = {
    blocks: [] as StoredBlock[],
    submitted: [] as Transaction[],
    missing: new Set<number>(),
    first: 1,
    asked: 0,
    /** The age of each further block when it arrives. */
    behindMs: 0,
  };
  const steps: SeatStep[] = [];
  const finals = createListeners<TraceEvent>((error) => {
    throw error;
  });
  const idOf = (tx: Transaction) => txIdOf(table.networkId, tx);

  function respond(question: Question): NodeResponse {
    state.asked++;
    if (question.type === "seatSteps")
      return { type: "seatSteps", steps: steps.filter(({ header }) => header.height >= question.from) };
    if (question.type === "submit") {
      const { namespace, salt, payload } = question;
      const tx = { version: TRANSACTION_VERSION, namespace, salt, payload };
      state.submitted.push(tx);
      return { type: "submit", txId: idOf(tx), duplicate: false };
    }
    if (question.type === "transaction") {
      const height = state.blocks.findIndex(({ txIds }) => txIds.includes(question.txId)) + 1;
      if (height > 0) return { type: "transaction", status: { type: "final", height, index: 0 } };
      const isPooled = state.submitted.some((tx) => idOf(tx) === question.txId);
      return { type: "transaction", status: isPooled ? { type: "pooled", own: true } : { type: "unknown" } };
    }
    if (question.type === "content") {
      const tx = state.submitted.find((it) => idOf(it) === question.txId);
      return { type: "content", content: tx === undefined ? null : { tx, height: state.blocks.length + 1 } };
    }
    if (question.type !== "blocks") throw new Error(`got the question ${question.type}`);
    const { from } = question;
    if (from < state.first) return { type: "error", code: "pruned", detail: "", first: state.first };
    return { type: "blocks", blocks: state.missing.has(from) ? [] : state.blocks.slice(from - 1, from) };
  }

  function add(body: readonly Transaction[]): StoredBlock {
    const height = state.blocks.length + 1;
    const header = { ...sampleHeader(draw), height, seatsAfter: table.setHash };
    const block: StoredBlock = {
      header,
      blockId: hashOf(`${height}`),
      txIds: body.map(idOf),
      body,
      certificate: null,
      certified: false,
    };
    state.blocks.push(block);
    const blocks = [{ ...blockAt(height), timestampMs: Date.now() - state.behindMs }];
    session.store.setState(({ view }) => ({ view: { ...view, blocks } }));
    for (const event of numbered([final(height)])) finals.emit(event);
    return block;
  }

  /** The answer of a seat of the current set. */
  function reply({ header: { height }, blockId, body }: StoredBlock, seat: number): Transaction {
    const { vrf, signing } = present(secrets[seat], "the seat's secrets");
    const entries = (body ?? []).flatMap((tx) => answerTo(p, table, seat, vrf, idOf(tx), tx) ?? []);
    const unsigned = { height, blockId, seat, entries };
    return answerTransaction(unsigned, p.sign(signing, answerBytes(table.networkId, unsigned)));
  }

  function addSeat(): void {
    table = withSet(table, { from: state.blocks.length + 2, seats: FIVE });
    steps.push({ header: add([]).header, certificate: sampleFinalized(draw, 4), seats: FIVE });
  }

  const node = createNodeClient(workerOf(respond));
  const record = { genesis, attempt: 0, acknowledgements: [] };
  const session: SealingSession = {
    store: createTabStore({ ...initialState("7QK4MZ2X", "Ada", null), record }),
    node: () => node,
    onEvent: (_, handler) => finals.add(handler),
  };
  return { session, networkId: table.networkId, state, finals, idOf, add, respond: reply, addSeat };
}

function workerOf(respond: (question: Question) => NodeResponse): WorkerLike {
  const worker: WorkerLike = {
    postMessage(message) {
      if (message.type !== "ask") return;
      const responses = message.asked.map(({ id, question }) => ({ id, response: respond(question) }));
      worker.onmessage?.(new MessageEvent("message", { data: { type: "responses", responses } }));
    },
    onmessage: null,
    onerror: null,
    terminate() {},
  };
  return worker;
}
