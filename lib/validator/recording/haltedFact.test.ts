import { expect, test } from "vitest";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { haltedFact } from "./describe";

const certificate = (blockId: string, round: number, signers: readonly number[]) =>
  ({ type: "finality", height: 1, round, blockId, signers, signatures: [] }) as unknown as FinalityCertificate;

test("P24: a halt names the common signers of two certificates only if both are of one round", () => {
  const first = certificate("aa", 0, [0, 2, 3]);
  expect(haltedFact([first, certificate("bb", 0, [1, 2, 3])])).toMatchObject({ liars: [2, 3] });
  expect(haltedFact([first, certificate("bb", 1, [0, 2, 3])])).toMatchObject({ liars: [] });
});
