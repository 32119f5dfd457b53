/** Messages of the people in a room: forwarded, counted, or refused one by one. */
import { beforeAll, beforeEach, describe, expect, test } from "vitest";
import { bytesOf } from "@/lib/network/signaling/fields";
import { REPORTS_LINKS_HEADER } from "@/lib/network/signaling/links";
import type { Created, SignalMessage, SignalResponse } from "@/lib/network/signaling/messages";
import { createPerson, type Person } from "@/lib/network/signaling/testing/fixtures";
import { API_BUCKET, ENDPOINT_COST } from "@/lib/server/costs";
import { type Listener, type Server, START_MS, startServer, streamId } from "@/lib/server/testing/serverFixtures";
import { keyOf } from "./entry";
import { DIAL_MESSAGE_AGE_MAX_MS } from "./signal";

let server: Server;
let room: Created;
let ada: Person;
let ben: Person;
let eve: Person;
const [ADAS, BENS, EVES] = [streamId(1), streamId(2), streamId(3)];

beforeAll(async () => {
  [ada, ben, eve] = await Promise.all([createPerson("Ada"), createPerson("Ben"), createPerson("Eve")]);
});
beforeEach(async () => {
  server = startServer();
  room = await server.room({ seats: 3 });
  await server.join(room.code, ADAS, await ada.presence(room.code));
  await server.join(room.code, BENS, await ben.presence(room.code));
});

async function say(stream: typeof ADAS, ...messages: readonly SignalMessage[]): Promise<readonly (string | null)[]> {
  const response = await server.signal(room.code, stream, ...messages);
  if (!response.ok) return [(await response.json()).code];
  const { refused } = (await response.json()) as SignalResponse;
  return messages.map((_message, i) => refused.find(({ index }) => index === i)?.problem.code ?? null);
}

const dialMessage = async (from: Person, to: Person, about = {}): Promise<SignalMessage> => ({
  type: "envelope",
  envelope: await from.dialMessage(to.session, room.code, { issuedAtMs: START_MS, ...about }),
});

describe("a WebRTC signaling message", () => {
  test.each<[string, () => Promise<SignalMessage>, string]>([
    ["sent in the name of another browser's session", () => dialMessage(ben, ada), "foreign-session"],
    ["of a session that has not joined", () => dialMessage(eve, ada), "unknown-session"],
    ["to a session that is not here", () => dialMessage(ada, eve), "unknown-recipient"],
    ["of another room", () => dialMessage(ada, ben, { room: "ZZZZZZZZ" }), "malformed"],
    ["that is old", () => dialMessage(ada, ben, { issuedAtMs: START_MS - DIAL_MESSAGE_AGE_MAX_MS - 1 }), "clock-off"],
    ["of the future", () => dialMessage(ada, ben, { issuedAtMs: START_MS + DIAL_MESSAGE_AGE_MAX_MS + 1 }), "clock-off"],
    ["of another version", () => dialMessage(ada, ben, { version: 2 }), "wrong-version"],
  ])("%s is refused", async (_what, message, code) => {
    expect(await say(ADAS, await message())).toEqual([code]);
  });

  test("with a bad signature is refused together with the rest of its batch", async () => {
    const good = await dialMessage(ada, ben);
    if (good.type !== "envelope") return expect.fail("a dial message");
    const forged: SignalMessage = { type: "envelope", envelope: { ...good.envelope, body: "v=1" } };
    expect(await say(ADAS, good, forged, good)).toEqual([null, "bad-signature", "bad-signature"]);
    const bens = await server.listen(BENS);
    expect((await bens.nextOf("envelope")).envelope.body).toBe("v=0");
    await server.signal(room.code, ADAS, { type: "leave", session: ada.session });
    expect((await bens.next()).type).toBe("left");
  });

  test("is delivered in order, even if another message of its batch is refused", async () => {
    const numbered = await Promise.all([0, 1, 2].map((seq) => dialMessage(ada, ben, { seq })));
    const [first, second, third] = numbered as [SignalMessage, SignalMessage, SignalMessage];
    expect(await say(ADAS, first, await dialMessage(ada, eve), second, third)).toEqual([
      null,
      "unknown-recipient",
      null,
      null,
    ]);
    const bens = await server.listen(BENS);
    const seqs = [await bens.nextOf("envelope"), await bens.nextOf("envelope"), await bens.nextOf("envelope")];
    expect(seqs.map((event) => event.envelope.seq)).toEqual([0, 1, 2]);
  });

  test("is rate-limited per session after a burst", async () => {
    const message = await dialMessage(ada, ben);
    const batch = Array.from({ length: 30 }, () => message);
    const codes: (string | null)[] = [];
    for (let sent = 0; sent < 10; sent++) codes.push(...(await say(ADAS, ...batch)));
    // Joining cost one token.
    expect(codes.filter((code) => code === null)).toHaveLength(299);
    expect(codes.at(-1)).toBe("rate-limited");
    expect(await say(BENS, await dialMessage(ben, ada))).toEqual([null]);
  });
});

describe("the rate limit of a sender's address", () => {
  /** What is left in its bucket. */
  const tokens = (): number => {
    for (let left = API_BUCKET.burst; ; left--)
      if (server.hub.addresses.take("", left, server.hub.now()) === 0) return left;
  };
  const atFirst = () => API_BUCKET.burst - ENDPOINT_COST.rooms - 2 * ENDPOINT_COST.join;

  test.each([
    [1, 1],
    [8, 1],
    [9, 2],
    [32, 4],
  ])("charges a batch of %i signaling messages %i tokens", async (count, cost) => {
    const message = await dialMessage(ada, ben);
    await say(ADAS, ...Array.from({ length: count }, () => message));
    expect(tokens()).toBe(atFirst() - cost);
  });

  test("charges one token for a keep-alive", async () => {
    await say(ADAS, { type: "alive", sessions: [ada.session] });
    expect(tokens()).toBe(atFirst() - 1);
  });

  test("charges four tokens for three keep-alives and a signaling message", async () => {
    const alive: SignalMessage = { type: "alive", sessions: [ada.session] };
    await say(ADAS, alive, alive, alive, await dialMessage(ada, ben));
    expect(tokens()).toBe(atFirst() - 4);
  });

  test("charges the penalty for a bad signature even if no tokens are left, which delays the next request", async () => {
    const good = await dialMessage(ada, ben);
    if (good.type !== "envelope") return expect.fail("a dial message");
    const forged: SignalMessage = { type: "envelope", envelope: { ...good.envelope, body: "v=1" } };
    server.hub.addresses.take("", atFirst() - 1, server.hub.now());
    expect(await say(ADAS, forged)).toEqual(["bad-signature"]);
    expect(await say(ADAS, good)).toEqual(["rate-limited"]);
    server.pass(250);
    expect(await say(ADAS, good)).toEqual(["rate-limited"]);
    server.pass(25);
    expect(await say(ADAS, good)).toEqual([null]);
  });

  test("accepts a whole batch that exceeds the remaining tokens, and refuses the next request", async () => {
    server.hub.addresses.take("", atFirst() - 1, server.hub.now());
    const message = await dialMessage(ada, ben);
    expect(await say(ADAS, ...Array.from({ length: 32 }, () => message))).toEqual(Array(32).fill(null));
    expect(await say(ADAS, message)).toEqual(["rate-limited"]);
  });
});

describe("a tab's session on the signaling server", () => {
  test("can be ended only by its own browser", async () => {
    expect(await say(ADAS, { type: "leave", session: ben.session })).toEqual(["foreign-session"]);
    expect(await say(BENS, { type: "leave", session: ben.session })).toEqual([null]);
    expect(server.hub.rooms.get(room.code)?.room.seats).toEqual([ada.seatKey]);
    expect(server.hub.streams.sessionsOf(keyOf(BENS)).size).toBe(0);
  });

  test("is kept alive only by its own browser, and is reported as unknown to other browsers", async () => {
    const response = await server.signal(room.code, EVES, { type: "alive", sessions: [ada.session, eve.session] });
    expect(await response.json()).toEqual({ refused: [], unknown: [ada.session, eve.session] });
    server.pass(44_000);
    await say(ADAS, { type: "alive", sessions: [ada.session] });
    server.pass(1_000);
    expect(server.hub.rooms.get(room.code)?.room.seats).toEqual([ada.seatKey]);
  });

  test("can update its display name, but not from another browser or with an outdated message", async () => {
    const presence = await ada.presence(room.code, { seq: 1, name: "Ada L." });
    expect(await say(ADAS, { type: "presence", presence }, { type: "presence", presence })).toEqual([null, null]);
    expect(await say(BENS, { type: "presence", presence })).toEqual(["foreign-session"]);
    expect(await say(ADAS, { type: "presence", presence: await ada.presence(room.code) })).toEqual(["stale"]);
  });
});

describe("P25: a table starts over the API", () => {
  const draftFrom = async (stream: Listener) => (await stream.nextOf("draft")).draft;
  const acknowledge = async (person: Person, draft: Parameters<Person["acknowledge"]>[0]): Promise<SignalMessage> => ({
    type: "acknowledge",
    acknowledgement: await person.acknowledge(draft),
  });

  test("the last join creates the genesis draft, and the signatures of all validators make it a valid signed genesis", async () => {
    const adas = await server.listen(ADAS);
    await server.join(room.code, EVES, await eve.presence(room.code));
    const draft = await draftFrom(adas);
    expect(await say(ADAS, await acknowledge(ada, draft))).toEqual([null]);
    expect(await say(BENS, await acknowledge(ben, draft))).toEqual([null]);
    expect(await say(EVES, await acknowledge(eve, draft))).toEqual([null]);
    expect((await adas.nextOf("acknowledged")).seat).toBe(0);
    const { record } = await adas.nextOf("sealed");
    expect(await server.hub.checks.record(record)).toMatchObject({ ok: true });
  });

  test("a start before all seats are taken is accepted with the table creator's secret, and refused with a wrong secret", async () => {
    const adas = await server.listen(ADAS);
    expect(await say(ADAS, { type: "start", starter: "00".repeat(16) })).toEqual(["not-starter"]);
    expect(await say(ADAS, { type: "start", starter: room.starter })).toEqual([null]);
    expect((await draftFrom(adas)).genesis.validators).toHaveLength(2);
  });

  test("without the creator's secret, only the validator that has been present longest can start the table early", async () => {
    await server.join(room.code, EVES, await eve.presence(room.code, { role: "observer" }));
    expect(await say(BENS, { type: "start" })).toEqual(["not-starter"]);
    await say(ADAS, { type: "leave", session: ada.session });
    expect(await say(EVES, { type: "start" })).toEqual(["not-starter"]);
    const bens = await server.listen(BENS);
    expect(await say(BENS, { type: "start" })).toEqual([null]);
    expect((await draftFrom(bens)).genesis.validators).toMatchObject([{ signingKey: ben.seatKey }]);
  });

  test("a validator that does not sign the genesis draft within 15 s is left out of the next draft", async () => {
    const adas = await server.listen(ADAS);
    await say(ADAS, { type: "start", starter: room.starter });
    const first = await draftFrom(adas);
    await say(ADAS, await acknowledge(ada, first));
    server.pass(15_000);
    expect(await adas.nextOf("freed")).toMatchObject({ attempt: 0, seatKeys: [ben.seatKey], reason: "silent" });
    const second = await draftFrom(adas);
    expect(second).toMatchObject({ attempt: 1, genesis: { validators: [{ signingKey: ada.seatKey }] } });
    expect(await say(ADAS, await acknowledge(ada, first))).toEqual(["wrong-attempt"]);
  });

  test("a signature on the genesis draft is refused if it is forged, or sent from outside the room", async () => {
    const adas = await server.listen(ADAS);
    await say(ADAS, { type: "start", starter: room.starter });
    const draft = await draftFrom(adas);
    const bens = await ben.acknowledge(draft);
    const forged: SignalMessage = { type: "acknowledge", acknowledgement: { ...bens, seatKey: ada.seatKey } };
    expect(await say(BENS, forged)).toEqual(["bad-signature"]);
    expect(await say(EVES, { type: "acknowledge", acknowledgement: bens })).toEqual(["unknown-session"]);
    expect(await say(ADAS, { type: "acknowledge", acknowledgement: bens })).toEqual([null]);
  });

  test("the server accepts the signed genesis of an earlier attempt while a later draft is open", async () => {
    const adas = await server.listen(ADAS);
    await say(ADAS, { type: "start", starter: room.starter });
    const draft = await draftFrom(adas);
    const signatures = await Promise.all([ada, ben].map((person) => person.acknowledge(draft)));
    // Ben's acknowledgement reached Ada through the mesh, and the server never saw it.
    await say(ADAS, await acknowledge(ada, draft));
    server.pass(15_000);
    expect((await draftFrom(adas)).attempt).toBe(1);
    const acknowledgements = signatures.map(({ signature }) => bytesOf(signature));
    const record = { genesis: draft.genesis, attempt: 0, acknowledgements };
    expect(await say(ADAS, { type: "sealed", record })).toEqual([null]);
    expect((await adas.nextOf("sealed")).record.attempt).toBe(0);
    expect(await say(ADAS, { type: "start", starter: room.starter })).toEqual(["room-sealed"]);
  });

  test("a signed genesis is refused with invalid signatures, or from an unknown session", async () => {
    const adas = await server.listen(ADAS);
    await say(ADAS, { type: "start", starter: room.starter });
    const { genesis, attempt } = await draftFrom(adas);
    const record = { genesis, attempt, acknowledgements: [new Uint8Array(64), new Uint8Array(64)] };
    expect(await say(ADAS, { type: "sealed", record })).toEqual(["bad-record"]);
    expect(await say(EVES, { type: "sealed", record })).toEqual(["unknown-session"]);
  });
});

describe("when validators report their peer connections to the server", () => {
  const about = { headers: { [REPORTS_LINKS_HEADER]: "1" } };
  const linkageIn = async (response: Response): Promise<unknown> => ((await response.json()) as SignalResponse).linkage;

  test("the response lists the unconnected pairs, and the table starts only once a quorum is connected", async () => {
    const { code } = await server.room({ seats: 2 });
    for (const [person, stream] of [[ada, ADAS] as const, [ben, BENS] as const])
      await server.tell("join", { stream, presence: await person.presence(code) }, { code, ...about });
    const links = (person: Person, ...seats: Person["seatKey"][]) =>
      ({ type: "links", session: person.session, seats }) as const;
    const seats = [ada.seatKey, ben.seatKey];
    expect(await linkageIn(await server.signal(code, ADAS, links(ada, ben.seatKey)))).toEqual({
      seats,
      unlinked: [[0, 1]],
      starting: false,
    });
    expect(server.hub.rooms.get(code)?.room.phase.type).toBe("open");
    expect(await linkageIn(await server.signal(code, BENS, links(ben, ada.seatKey)))).toMatchObject({ unlinked: [] });
    expect(server.hub.rooms.get(code)?.room.phase.type).toBe("sealing");
  });

  test("a report in another validator's name is refused, and a request without a report gets no connection status", async () => {
    expect(await say(ADAS, { type: "links", session: ben.session, seats: [] })).toEqual(["foreign-session"]);
    const alive = await server.signal(room.code, ADAS, { type: "alive", sessions: [ada.session] });
    expect(await alive.json()).toEqual({ refused: [], unknown: [] });
  });
});
