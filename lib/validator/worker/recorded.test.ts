/** A whole worker alone at its table: deciding its exported recording again gives the same, whatever happened to it. */

import { afterEach, assert, expect, test } from "vitest";
import { toHex } from "@/lib/base/bytes";
import { CHANGING_SET_VERSION, type Genesis } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { AWAY_MS, PRESETS } from "@/lib/protocol/chain/params";
import type { FromNode, NodeResponse, Question, ToNode } from "@/lib/validator/port/port";
import { checkTrace } from "@/lib/validator/recording/checkTrace";
import { realClock } from "@/lib/validator/runtime/testing/testNetwork";
import { createMemoryStore } from "@/lib/validator/storage/memory";
import { emptyTables, type MemoryTables } from "@/lib/validator/storage/tables";
import { createHost } from "./host";
import { INSTRUMENTS } from "./instruments";
import type { Seats } from "./seats";

const ROOM = "R00MC0DE";

interface Seated {
  say(message: ToNode): Promise<void>;
  ask<T extends Question["type"]>(
    question: Extract<Question, { type: T }>,
  ): Promise<Extract<NodeResponse, { type: T }>>;
  /** Resolves when so many blocks are final. */
  reach(height: number): Promise<void>;
}

let stop: (() => Promise<void>) | null = null;
afterEach(async () => stop?.());

test("re-running a validator's recorded inputs reproduces its events, also after a pause, a restart and an injected fault", async () => {
  const seat = await openSeat();
  await seat.reach(2);
  await expectAlike(seat);
  await seat.say({ type: "pause" });
  await expectAlike(seat);
  await seat.say({ type: "resume" });
  await seat.ask({ type: "submit", payload: new Uint8Array([7]), namespace: 0, salt: new Uint8Array(0) });
  await seat.reach(4);
  await expectAlike(seat);
  await seat.say({ type: "restart" });
  await seat.reach(6);
  await expectAlike(seat);
  await seat.ask({ type: "inject", fault: { type: "withhold", what: "proposal", rounds: 1 }, forMs: 60_000 });
  await seat.reach(8);
  await expectAlike(seat);
});

test("P14: a wake-up request from the page and an injected fault each make the validator leave idle mode", async () => {
  const seat = await openSeat();
  await seat.reach(1);
  const roused = async () => {
    const { lines } = await seat.ask({ type: "recording" });
    return lines.filter((line) => line.includes('"exitIdle"')).length;
  };
  await seat.say({ type: "exitIdle" });
  expect(await roused()).toBe(1);
  await seat.ask({ type: "inject", fault: { type: "withhold", what: "proposal", rounds: 1 }, forMs: 60_000 });
  expect(await roused()).toBe(2);
});

test("a validator's exported events and recorded inputs contain no private key", async () => {
  const seats = seatsInMemory();
  const { ask, reach } = await openSeat(seats);
  await reach(2);
  const [name = ""] = await seats.list(ROOM);
  const { signingKey, vrfSecret } = (await (await seats.open(name)).boot()).identity;
  assert(signingKey.type === "raw");
  const exported = JSON.stringify(
    [await ask({ type: "recording" }), await ask({ type: "trace", fromSeq: 1 })],
    (_, value) => (value instanceof Uint8Array ? toHex(value) : value),
  );
  for (const secret of [signingKey.secretKey, vrfSecret]) expect(exported).not.toContain(toHex(secret));
});

/** What a page exports now: up to the recording's last event, or as far as a page that lags has come. */
async function expectAlike({ ask }: Seated): Promise<void> {
  const { lines, until } = await ask({ type: "recording" });
  const { events } = await ask({ type: "trace", fromSeq: 1 });
  const known = events.filter(({ seq }) => seq <= until);
  expect(known.at(-1)?.seq).toBe(until);
  for (const shown of [known, known.slice(0, -9), known.slice(-30)]) {
    const checked = checkTrace({ events: shown, recording: lines });
    expect(checked).toMatchObject({ ok: true, steps: lines.length - 1 });
  }
  expect(checkTrace({ events: known, recording: lines })).toMatchObject({ until });
}

async function openSeat(seats = seatsInMemory()): Promise<Seated> {
  const heard: FromNode[] = [];
  const waiting = new Set<() => void>();
  const host = await createHost(
    {
      type: "open",
      roomCode: ROOM,
      networkId: null,
      storeRequest: { type: "new", purpose: "seat" },
      mesh: new MessageChannel().port1,
    },
    {
      seats,
      instruments: INSTRUMENTS,
      subtle: undefined,
      nowMs: Date.now,
      clock: realClock,
      defer: queueMicrotask,
      openMesh: () => () => ({ send: () => true, consumed() {}, ban() {}, broken() {}, restrict() {}, onTick() {} }),
      post(message) {
        heard.push(message);
        for (const look of [...waiting]) look();
      },
    },
  );
  stop = () => host({ type: "close" });
  const find = <T extends FromNode["type"]>(type: T): Promise<Extract<FromNode, { type: T }>> =>
    until(() => heard.find((message): message is Extract<FromNode, { type: T }> => message.type === type));
  function until<T>(look: () => T | undefined): Promise<T> {
    return new Promise((resolve) => {
      const again = (): void => {
        const found = look();
        if (found === undefined) return;
        waiting.delete(again);
        resolve(found);
      };
      waiting.add(again);
      again();
    });
  }
  const { signingKey, vrfKey } = await find("opened");
  const genesis = genesisOf(signingKey as PublicKey, vrfKey as PublicKey);
  await host({ type: "draft", genesis, attempt: 1 });
  const { signature } = await find("acknowledged");
  await host({ type: "genesis", record: { genesis, attempt: 1, acknowledgements: [signature] } });
  await host({ type: "watch", types: ["final"] });
  let asked = 0;
  const events = () => heard.flatMap((message) => (message.type === "events" ? message.events : []));
  return {
    say: host,
    async ask<T extends Question["type"]>(question: Extract<Question, { type: T }>) {
      const id = ++asked;
      await host({ type: "ask", asked: [{ id, question }] });
      const responses = () =>
        heard.flatMap((message) => (message.type === "responses" ? message.responses : [])).find((it) => it.id === id);
      return (await until(responses)).response as Extract<NodeResponse, { type: T }>;
    },
    async reach(height) {
      await until(() => events().find((event) => event.type === "final" && event.block.height >= height));
    },
  };
}

const genesisOf = (signingKey: PublicKey, vrfKey: PublicKey): Genesis => ({
  version: CHANGING_SET_VERSION,
  roomCode: ROOM,
  name: "a table of one",
  params: { ...PRESETS.fast, awayMs: AWAY_MS, idleMs: 20, roundMs: 250 },
  genesisTimeMs: Date.now(),
  validators: [{ signingKey, vrfKey, name: "Ada" }],
});

function seatsInMemory(): Seats {
  const tables = new Map<string, MemoryTables>();
  const nameOf = (roomCode: string, key: Uint8Array) => `${roomCode}/${key.join()}`;
  return {
    subtle: undefined,
    nameOf,
    list: async () => [...tables.keys()],
    open: async (name) => createMemoryStore(tables.get(name) as MemoryTables),
    async create(identity, key) {
      const own = emptyTables(identity);
      tables.set(nameOf(identity.roomCode, key), own);
      return createMemoryStore(own);
    },
    hold: async () => () => undefined,
  };
}
