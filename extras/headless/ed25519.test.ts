import { describe, expect, test } from "vitest";
import { fromHex } from "@/lib/base/bytes";
import { verifyZip215 } from "@/lib/protocol/crypto/ed25519";
import { generateSigningKey } from "@/lib/protocol/crypto/signer";
import { createNodeVerifier, withNodeSigning } from "./ed25519";
import { sodium } from "./sodium";

const MESSAGE = Uint8Array.of(1, 2, 3);

describe.each([
  ["libsodium", sodium],
  ["OpenSSL", null],
] as const)("with %s", (_name, library) => {
  test("a signature equals that of the noble library, and verifies only for the signed message", async () => {
    const key = await generateSigningKey();
    const signature = await withNodeSigning(key, library).sign(MESSAGE);
    expect(signature).toEqual(await key.sign(MESSAGE));
    const { verify } = createNodeVerifier(library);
    expect(await verify(signature, MESSAGE, key.publicKey)).toBe(true);
    expect(await verify(signature, Uint8Array.of(1, 2), key.publicKey)).toBe(false);
    expect(await verify(signature.slice(1), MESSAGE, key.publicKey)).toBe(false);
    expect(await verify(Uint8Array.of(...signature, 0), MESSAGE, key.publicKey)).toBe(false);
    expect(await verify(signature, MESSAGE, Uint8Array.of(...key.publicKey, 0))).toBe(false);
    expect(await verify(signature, MESSAGE, key.publicKey.slice(1))).toBe(false);
  });

  test("verification follows ZIP-215 for points of small order, in canonical and other encodings", async () => {
    const zeros = "00".repeat(30);
    const points = [`01${zeros}00`, `01${zeros}80`, `00${zeros}00`, `ec${"ff".repeat(30)}7f`, `ee${"ff".repeat(30)}7f`];
    const { verify } = createNodeVerifier(library);
    for (const key of points.map(fromHex))
      for (const signature of points.map((point) => fromHex(`${point}${"00".repeat(32)}`)))
        expect(await verify(signature, MESSAGE, key)).toBe(verifyZip215(signature, MESSAGE, key));
  });

  test("verification yields to the event loop before it returns its result", async () => {
    const key = await generateSigningKey();
    const { verify } = createNodeVerifier(library);
    const signature = await key.sign(MESSAGE);
    await verify(signature, MESSAGE, key.publicKey);
    let hasTurned = false;
    setImmediate(() => {
      hasTurned = true;
    });
    await verify(signature, MESSAGE, key.publicKey);
    expect(hasTurned).toBe(true);
  });
});
