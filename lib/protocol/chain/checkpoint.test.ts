import { describe, expect, test } from "vitest";
import { identityText, readIdentity, validateCheckpoint } from "./checkpoint";
import type { BlockId } from "./ids";
import { hashOf } from "./testing/samples";

const checkpoint = { height: 14, blockId: hashOf<BlockId>("block 14") };

describe("P34: a checkpoint", () => {
  test("rejects a different block at its height, and allows any block at other heights", () => {
    expect(validateCheckpoint(checkpoint, 14, checkpoint.blockId)).toBeUndefined();
    for (const height of [13, 15]) expect(validateCheckpoint(checkpoint, height, hashOf("another"))).toBeUndefined();
    expect(validateCheckpoint(null, 14, hashOf("another"))).toBeUndefined();
    expect(validateCheckpoint(checkpoint, 14, hashOf("another"))).toMatchObject({
      code: "wrong-chain",
      action: "reject",
    });
  });

  test("round-trips through text together with the network ID", () => {
    for (const identity of [
      { networkId: hashOf("network"), checkpoint },
      { networkId: hashOf("network"), checkpoint: null },
    ] as const)
      expect(readIdentity(identityText(identity as Parameters<typeof identityText>[0]))).toEqual(identity);
  });

  test.each([
    "",
    "ab",
    `${hashOf("network")}.14`,
    `${hashOf("network")}.0.${hashOf("x")}`,
    `${hashOf("network")}.14.ab`,
  ])("is not parsed from the malformed text %j", (text) => expect(readIdentity(text)).toBeNull());
});
