import { hexToBytes } from "viem";
import { expect, test } from "vitest";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import { signTransfers } from "./token";

test("the EVM recovers the correct sender and hash of each transfer that the benchmark's signer signs", async () => {
  const engine = await loadEngine();
  for (const [at, { raw, hash }] of signTransfers(1, 0, 40).entries()) {
    const from = DEVELOPMENT_ACCOUNTS[at % DEVELOPMENT_ACCOUNTS.length]?.address.toLowerCase();
    expect(engine.recover(new Uint8Array(hexToBytes(raw)))).toMatchObject({ hash, from });
  }
});
