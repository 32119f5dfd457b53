import { hkdfSync } from "node:crypto";
import { expect, test } from "vitest";
import { bridgeKeyOf } from "./executorCalls";

test("B1: the bridge key is HKDF-SHA256 of the VRF secret, so it stays the key that a deployed portal knows", () => {
  const [networkId, secret] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)];
  const want = hkdfSync("sha256", secret, networkId, "rt/bridge-key/v1", 32);
  expect(bridgeKeyOf(networkId, secret)).toEqual(new Uint8Array(want));
});
