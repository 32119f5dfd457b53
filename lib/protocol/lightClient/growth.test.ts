import { describe, expect, test } from "vitest";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { type Growth, tamperedGrowth, verifyGrowth } from "./growth";
import { firstSet } from "./sets";
import type { CheckStep } from "./steps";
import { realChain } from "./testing/realChain";

const { block, table } = await realChain();
const verifier = createVerifier();
/** A log and itself: the real proofs between two heights are tried with real tabs, and their arithmetic in merkle. */
const same: Growth = { older: block, newer: block, proof: [] };

async function check(growth: Growth): Promise<readonly [boolean, CheckStep | undefined]> {
  const steps: CheckStep[] = [];
  const holds = await verifyGrowth(
    growth,
    firstSet(table),
    verifier,
    () => 0,
    (step) => steps.push(step),
  );
  return [holds, steps.at(-1)];
}

describe("P21: a Merkle proof that a newer head extends an older head", () => {
  test("is accepted if the two heads are the same certified block", async () => {
    expect(await check(same)).toEqual([true, expect.objectContaining({ name: "consistency", ok: true })]);
  });

  test("is refused after tampering", async () => {
    expect(await check(tamperedGrowth(same))).toEqual([
      false,
      expect.objectContaining({ name: "consistency", found: expect.stringMatching(/^got /) }),
    ]);
  });

  test.each(["older", "newer"] as const)("is refused if the %s head is not certified", async (which) => {
    const forged = { ...block, header: { ...block.header, logSize: block.header.logSize + 1 } };
    const refused = expect.objectContaining({ name: `${which} block`, ok: false });
    expect(await check({ ...same, [which]: forged })).toEqual([false, refused]);
    expect(await check({ ...same, [which]: { ...block, certificate: null } })).toEqual([false, refused]);
  });
});
