import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { blockIdOf } from "@/lib/protocol/chain/header";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { verifyBlock } from "./block";
import { bundleFromText, bundleToText, verifyBundle } from "./bundle";
import { inclusionPath } from "./inclusion";
import type { CheckStep } from "./steps";
import { TAMPERINGS, type Tampering, tampered } from "./tamper";
import { realChain } from "./testing/realChain";

const chain = await realChain();
const third = present(chain.bundles[2], "a third transaction");
const verifier = createVerifier();
const clock = () => 0;

async function stepsOf(check: (emit: (step: CheckStep) => void) => Promise<boolean>): Promise<[boolean, CheckStep[]]> {
  const steps: CheckStep[] = [];
  return [await check((step) => steps.push(step)), steps];
}
const checkBlock = (block: typeof chain.block) =>
  stepsOf((emit) => verifyBlock(block, chain.table, verifier, clock, emit));

describe("P20: a block verified by the light client", () => {
  test("passes every step if it is valid", async () => {
    const [holds, steps] = await checkBlock(chain.block);
    expect(steps.filter(({ ok }) => !ok)).toEqual([]);
    expect([holds, steps.map(({ name }) => name)]).toEqual([
      true,
      ["block id", "parent link", "vrf proof", "proposer", "certificate", "signatures", "log root"],
    ]);
  });

  const CAUGHT: Readonly<Record<Tampering, CheckStep["name"]>> = {
    header: "block id",
    "vrf proof": "vrf proof",
    "forged root": "certificate",
    signature: "signatures",
    transaction: "log root",
  };
  test.each(TAMPERINGS)("is refused after tampering (%s), and the result names the check that failed", async (what) => {
    const [holds, steps] = await checkBlock(tampered(chain.block, what));
    expect([holds, steps.at(-1)?.name, steps.at(-1)?.ok]).toEqual([false, CAUGHT[what], false]);
    expect(steps.at(-1)?.found).toMatch(/^got /);
  });

  test("is refused if its proposer is not the elected validator", async () => {
    const { header } = chain.block;
    const other = { ...chain.block, header: { ...header, proposer: (header.proposer + 1) % 4 } };
    const [holds, steps] = await checkBlock({ ...other, blockId: blockIdOf(other.header) });
    expect([holds, steps.at(-1)?.name]).toEqual([false, "proposer"]);
  });

  const LARGE = "x".repeat(chain.table.params.maxTxBytes);
  const { genesisTimeMs } = chain.table.genesis;
  const ANOTHER = hashOf("another");
  test.each<readonly [string, Parameters<typeof realChain>, CheckStep["name"], string]>([
    ["its parent's timestamp", [{ timestampMs: genesisTimeMs }], "parent link", "want more than the parent's"],
    ["a skipped height", [{ height: 2 }], "parent link", "got height 2, want 1"],
    ["another parent", [{ parentId: hashOf("another") }], "parent link", `got parent ${ANOTHER}, want`],
    ["a wrong log size", [{ logSize: 4_000 }], "parent link", "got log size 4000, want 5"],
    ["an arbitrary seed", [{ seedAfter: hashOf("another") }], "proposer", `got seed ${ANOTHER}, want`],
    ["a transaction twice", [{}, ["a", "b", "a"]], "log root", "got a transaction twice in one block"],
    ["a transaction that is too large", [{}, [LARGE]], "log root", "want at most 65536"],
  ])("is refused with %s, though a quorum has signed it", async (_what, about, step, found) => {
    const { block, table } = await realChain(...about);
    const [holds, steps] = await stepsOf((emit) => verifyBlock(block, table, verifier, clock, emit));
    expect([holds, steps.at(-1)?.name, steps.at(-1)?.found]).toEqual([false, step, expect.stringContaining(found)]);
  });

  test("is refused with a certificate of another height, before its signatures are looked at", async () => {
    const certificate = { ...present(chain.block.certificate ?? undefined, "a certificate"), height: 2 };
    const [holds, steps] = await checkBlock({ ...chain.block, certificate });
    expect([holds, steps.at(-1)?.found]).toEqual([false, "got a certificate of height 2, want 1"]);
  });

  test("is refused if it takes the chain's transaction count above maxLogSize", async () => {
    const table = { ...chain.table, params: { ...chain.table.params, maxLogSize: 4 } };
    const [holds, steps] = await stepsOf((emit) => verifyBlock(chain.block, table, verifier, clock, emit));
    expect([holds, steps.at(-1)?.found]).toEqual([false, "got log size 5, want at most 4"]);
  });

  test.each([
    ["one too many", [new Uint8Array(32)]],
    ["a 31-byte hash", [new Uint8Array(31)]],
  ])("is refused if the Merkle hashes that summarize earlier transactions include %s", async (_what, rangeBefore) => {
    const [holds, steps] = await checkBlock({ ...chain.block, rangeBefore });
    expect([holds, steps.at(-1)?.name, steps.at(-1)?.ok]).toEqual([false, "log root", false]);
    expect(steps.at(-1)?.found).toBe(
      "got 1 hashes for a log of 0 entries, want one hash for each set bit of that size",
    );
  });
});

describe("P21: a self-contained inclusion proof", () => {
  test.each(chain.bundles.map((bundle) => [bundle.index, bundle] as const))(
    "of transaction %i passes every verification step",
    async (_i, bundle) => {
      const [holds, steps] = await stepsOf((emit) => verifyBundle(bundle, verifier, clock, emit));
      expect([holds, steps.filter(({ ok }) => !ok)]).toEqual([true, []]);
    },
  );

  test("round-trips through its file format", () => {
    expect(bundleFromText(bundleToText(third))).toEqual({ ok: true, value: third });
  });

  const file = bundleToText(third);
  const fields = JSON.parse(file) as Readonly<Record<string, unknown>>;
  test.each<readonly [string, string]>([
    ["a trailing newline", `${file}\r\n`],
    ["line ends", `\n${file}\n\n`],
    ["spaces", file.replaceAll(":", ": ").replaceAll(",", ", ")],
    ["indentation, as on Windows", `${JSON.stringify(fields, null, "\t").replaceAll("\n", "\r\n")}\r\n`],
    ["its fields in another order", JSON.stringify(Object.fromEntries(Object.entries(fields).toReversed()))],
    ["slashes that are escaped", file.replace("/", "\\/")],
    ["the validator count written as 4.0", file.replace('"seats":4', '"seats":4.0')],
  ])("is still parsed if its file is saved with %s", (_what, text) => {
    expect(bundleFromText(text)).toEqual({ ok: true, value: third });
  });

  test.each<readonly [string, string]>([
    ...[5, 6, 7, 8].map(
      (seats) => [`a validator count of ${seats} instead of 4`, file.replace('"seats":4', `"seats":${seats}`)] as const,
    ),
    ["an extra JSON field", file.replace(/\}$/, ',"paidTo":"ada"}')],
    ["a duplicate JSON field", file.replace("{", '{"bytes":"00",')],
  ])("is refused if its file has %s, even though the proof bytes are valid", (_what, text) => {
    expect(bundleFromText(text)).toMatchObject({ ok: false, error: expect.stringMatching(/^got .*, want /) });
  });

  test("fails parsing or verification if a byte of its file is changed", async () => {
    // Every 97th: each takes as many signatures as lie before it.
    for (let at = 0; at < file.length; at += 97) {
      const other = file[at] === "0" ? "1" : "0";
      const read = bundleFromText(file.slice(0, at) + other + file.slice(at + 1));
      const holds = read.ok && (await verifyBundle(read.value, verifier, clock, () => undefined));
      expect([at, holds]).toEqual([at, false]);
    }
  });

  test.each([
    ["is empty", "", /got nothing, want a Roundtable proof file/],
    ["is invalid JSON", '{"format":1,}', /invalid JSON \(.*position/],
    [
      "has a string as its validator count",
      '{"format":"roundtable-proof/1","seats":"4","bytes":"00"}',
      /got seats "4", want a number/,
    ],
    ["has no format field", "[]", /got JSON without a format field, want roundtable-proof\/2/],
    [
      "has an unknown format",
      '{"format":"roundtable-proof/3"}',
      /got format roundtable-proof\/3, want roundtable-proof\/1/,
    ],
    ["has no proof bytes", '{"format":"roundtable-proof/1","seats":4}', /bytes field is missing/],
    [
      "claims too many validators",
      '{"format":"roundtable-proof/1","seats":1e9,"bytes":"00"}',
      /got 1000000000 seats, want 1 to 64/,
    ],
    ["has undecodable proof bytes", '{"format":"roundtable-proof/1","seats":4,"bytes":"00"}', /proof/],
    ["is too large", "x".repeat(2_000_000), /got 2000000 characters/],
  ])("is refused with an explanation if its file %s", (_, text, why) => {
    const read = bundleFromText(text);
    expect(read.ok ? "accepted" : read.error).toMatch(why);
  });
});

describe("the Merkle path from a leaf to the root", () => {
  test.each(chain.bundles.map((bundle) => [bundle.index, bundle] as const))(
    "of transaction %i ends at the signed root",
    (_i, bundle) => {
      const path = inclusionPath(bundle, null);
      expect(path.ok && [path.value.holds, path.value.steps.some(({ isWrong }) => isWrong)]).toEqual([true, false]);
    },
  );

  test("has a wrong hash at every level if one bit of the transaction is flipped", () => {
    const path = inclusionPath(third, { type: "transaction" });
    if (!path.ok) throw new Error(path.error);
    expect([path.value.isLeafWrong, path.value.holds]).toEqual([true, false]);
    expect(path.value.steps.map(({ isWrong }) => isWrong)).toEqual([true, true, true]);
  });

  test("has wrong hashes only above a sibling with a flipped bit", () => {
    const path = inclusionPath(third, { type: "sibling", at: 1 });
    if (!path.ok) throw new Error(path.error);
    expect([path.value.isLeafWrong, path.value.holds]).toEqual([false, false]);
    expect(path.value.steps.map(({ isWrong, isFlipped }) => [isWrong, isFlipped])).toEqual([
      [false, false],
      [true, true],
      [true, false],
    ]);
  });

  test("is refused if its length does not fit the size of the tree", () => {
    expect(inclusionPath({ ...third, path: third.path.slice(1) }, null)).toMatchObject({ ok: false });
  });
});
