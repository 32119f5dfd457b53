/** P26: a dial message is bound to its sender with everything in it. */
import { beforeAll, describe, expect, test } from "vitest";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { DIAL_BODY_BYTES_MAX, type DialMessage, dialMessageSchema, verifyDialMessage } from "./dialMessage";
import { parse } from "./fields";
import { createPerson, type Person } from "./testing/fixtures";

const ROOM = "ABCD2345";
const verifier = createVerifier(crypto.subtle);

let ada: Person;
let ben: Person;
let dialMessage: DialMessage;

beforeAll(async () => {
  ada = await createPerson("Ada");
  ben = await createPerson("Ben");
  dialMessage = await ada.dialMessage(ben.session, ROOM, { body: "v=0\r\na=fingerprint:sha-256 AB:CD\r\n" });
});

describe("P26: a signed WebRTC signaling message", () => {
  test("verifies, and survives a JSON round trip", async () => {
    const read = parse(dialMessageSchema, JSON.parse(JSON.stringify(dialMessage)));
    expect(read).toEqual({ ok: true, value: dialMessage });
    expect(await verifyDialMessage(dialMessage, verifier)).toMatchObject({ ok: true });
  });

  test.each<[keyof DialMessage, () => Partial<DialMessage>]>([
    ["room", () => ({ room: "ABCD2346" })],
    ["from", () => ({ from: ben.session })],
    ["to", () => ({ to: ada.session })],
    ["connectionId", () => ({ connectionId: "cd".repeat(16) })],
    ["seq", () => ({ seq: 1 })],
    ["kind", () => ({ kind: "answer" })],
    ["body", () => ({ body: dialMessage.body.replace("AB", "AC") })],
    ["issuedAtMs", () => ({ issuedAtMs: 0 })],
  ])("whose %s was changed fails verification", async (_field, change) => {
    const verdict = await verifyDialMessage({ ...dialMessage, ...change() }, verifier);
    expect(verdict).toMatchObject({ ok: false, error: { code: "bad-signature" } });
  });

  test("of another version is refused with wrong-version", async () => {
    const other = await ada.dialMessage(ben.session, ROOM, { version: 2 });
    expect(await verifyDialMessage(other, verifier)).toMatchObject({ ok: false, error: { code: "wrong-version" } });
  });

  test.each<[string, Partial<Record<keyof DialMessage, unknown>>]>([
    ["one byte too many", { body: "a".repeat(DIAL_BODY_BYTES_MAX + 1) }],
    ["too many bytes in few characters", { body: "é".repeat(DIAL_BODY_BYTES_MAX / 2 + 1) }],
    ["half a surrogate pair, which has no bytes to sign", { body: "\ud800" }],
    ["an unknown kind", { kind: "hangup" }],
  ])("does not parse: %s", (_what, change) => {
    expect(parse(dialMessageSchema, { ...dialMessage, ...change })).toMatchObject({ ok: false });
  });

  test("may have a body of exactly the maximum size", async () => {
    const long = await ada.dialMessage(ben.session, ROOM, { body: "a".repeat(DIAL_BODY_BYTES_MAX) });
    expect(parse(dialMessageSchema, long)).toMatchObject({ ok: true });
    expect(await verifyDialMessage(long, verifier)).toMatchObject({ ok: true });
  });
});
