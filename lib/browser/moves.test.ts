import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { toHex } from "@/lib/base/bytes";
import type { Block } from "@/lib/client/values";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { NetworkId, PublicKey } from "@/lib/protocol/chain/ids";
import { moveBytes, movePayload } from "@/lib/protocol/chain/move";
import { publicKeyOf } from "@/lib/protocol/crypto/ed25519";
import { signWith } from "@/lib/protocol/crypto/signer";
import { createMoveReader } from "./moves";

const [ADA, BEN, EVE] = [1, 2, 3].map((byte) => new Uint8Array(32).fill(byte)) as [Secret, Secret, Secret];
type Secret = Uint8Array<ArrayBuffer>;
const NETWORK = "ab".repeat(32) as NetworkId;
const keyOf = (secret: Secret) => toHex(publicKeyOf(secret)) as PublicKey;

function setOf(...secrets: readonly Secret[]): ChainConfig {
  const validators = secrets.map((secret) => ({ signingKey: keyOf(secret), name: secret === ADA ? "Ada" : "Ben" }));
  return { networkId: NETWORK, validators } as unknown as ChainConfig;
}

function payloadOf(
  json: string | Uint8Array,
  { by = ADA, author = by, network = NETWORK, namespace = 7, nonce = 0 }: Signing = {},
) {
  const move = { namespace, nonce: new Uint8Array(16).fill(nonce), json: Buffer.from(json) };
  return movePayload({ ...move, author: keyOf(author), signature: signWith(by, moveBytes(network, move)) });
}
type Signing = { by?: Secret; author?: Secret; network?: NetworkId; namespace?: number; nonce?: number };

const blockOf = (...payloads: readonly Uint8Array[]) =>
  ({
    header: { height: 3, timestampMs: 5 },
    txIds: payloads.map((_, at) => `id ${at}`),
    body: payloads.map((payload) => ({ namespace: 7, payload })),
  }) as unknown as Block;

const reader = () => createMoveReader(crypto.subtle);

test("a stored move of version 1 is read with its author, and is written in the same bytes", async () => {
  const stored = readFileSync(new URL("./testing/move1.txt", import.meta.url));
  const author = { seat: 1, name: "Ada", key: keyOf(ADA) };
  const want = { author, move: { bid: 42 }, id: "id 0", height: 3, timestampMs: 5 };
  expect(await reader()(blockOf(stored), setOf(BEN, ADA))).toMatchObject([want]);
  expect(Buffer.from(payloadOf('{"bid":42}'))).toEqual(stored);
});

test.each([
  ["a forged author", payloadOf("1", { by: BEN, author: ADA })],
  ["a spectator's move", payloadOf("1", { by: EVE })],
  ["a move from another table", payloadOf("1", { network: "cd".repeat(32) as NetworkId })],
  ["a move from another namespace", payloadOf("1", { namespace: 8 })],
  ["text that is no JSON", payloadOf("{")],
  ["an empty text", payloadOf("")],
  ["a byte order mark", payloadOf("\ufeff1")],
  ["invalid UTF-8", payloadOf(Uint8Array.of(0x22, 0xff, 0x22))],
  ["JSON that is nested too deeply", payloadOf(`${"[".repeat(65)}${"]".repeat(65)}`)],
  ["a payload with a further byte", Uint8Array.of(...payloadOf("1"), 10)],
  ["a short payload", Uint8Array.of(1)],
])("%s is dropped, and does not use up the nonce", async (_, payload) => {
  const moves = await reader()(blockOf(payload, payloadOf("2")), setOf(ADA, BEN));
  expect(moves.map(({ move }) => move)).toEqual([2]);
});

test("a move counts once, also within a block, and equal moves with other nonces or authors count", async () => {
  const read = reader();
  const idsOf = async (...payloads: readonly Uint8Array[]) =>
    (await read(blockOf(...payloads), setOf(ADA, BEN))).map(({ id }) => id);
  expect(await idsOf(payloadOf("1"), payloadOf("1"), payloadOf("1", { by: BEN }))).toEqual(["id 0", "id 2"]);
  expect(await idsOf(payloadOf("1"), payloadOf("2"), payloadOf("1", { nonce: 1 }))).toEqual(["id 2"]);
});

test("a move needs a seat at its own height", async () => {
  const read = reader();
  expect(await read(blockOf(payloadOf("1")), setOf(ADA, BEN))).toHaveLength(1);
  expect(await read(blockOf(payloadOf("2", { nonce: 1 })), setOf(BEN))).toEqual([]);
});
