import { describe, expect, test } from "vitest";
import { fromHex, toHex } from "@/lib/base/bytes";
import {
  AMENDED_KEYS_MAX,
  type Amendment,
  amendedParams,
  amendmentPart,
  NO_CHANGE,
  sortedAmendment,
  validateAmendmentForm,
} from "./amendment";
import { defaultEvm, EVM_MAX_TX_BYTES } from "./evmParams";
import { withSet } from "./genesis";
import type { PublicKey, SetHash } from "./ids";
import { pack, unpack } from "./packing";
import { DEDUP_WINDOW, type Params } from "./params";
import { changeTransaction, NO_CONSENT, pendingChange } from "./seatChange";
import { motionIdOf } from "./standing";
import { sampleTable } from "./testing/samples";

const table = sampleTable(4, { dedupWindow: DEDUP_WINDOW });
const [A, B] = ["aa".repeat(32), "bb".repeat(32)] as [PublicKey, PublicKey];

const setting = (values: Record<string, number>, ...keys: Amendment["keys"]): Amendment =>
  sortedAmendment({ values: Object.entries(values).map(([name, value]) => ({ name, value })), keys });
const reader = (key: PublicKey, isListed = true) => ({ list: "readers", key, isListed }) as const;

function amended(before: Partial<Params>, amendment: Amendment, seats = 4): Params | string {
  const result = amendedParams({ ...table.params, ...before }, seats, amendment);
  return result.ok ? result.value : result.error;
}

describe("P40: an amendment of a running table's parameters", () => {
  test.each<readonly [string, Partial<Params>, Amendment, Partial<Params>]>([
    ["sets numeric parameters", {}, setting({ roundMs: 9_000, sealedMax: 8 }), { roundMs: 9_000, sealedMax: 8 }],
    ["creates an empty allowlist", {}, setting({ submitters: 1 }), { submitters: [] }],
    ["creates an allowlist by adding the first key", {}, setting({}, reader(A)), { readers: [A] }],
    [
      "keeps an allowlist sorted when it adds a key",
      { readers: [B] },
      setting({ readers: 1 }, reader(A)),
      { readers: [A, B] },
    ],
    [
      "leaves an empty allowlist when it revokes the last key",
      { readers: [A] },
      setting({}, reader(A, false)),
      { readers: [] },
    ],
    ["removes an allowlist", { readers: [A] }, setting({ readers: 0 }), {}],
    ["replaces an allowlist", { readers: [A] }, setting({ readers: 0 }, reader(B)), { readers: [B] }],
  ])("%s", (_, before, amendment, after) => {
    expect(amended(before, amendment)).toStrictEqual({ ...table.params, ...after });
  });

  test.each<readonly [string, Partial<Params>, Amendment, string]>([
    ["sets a parameter to its current value", {}, setting({ roundMs: table.params.roundMs }), NO_CHANGE],
    ["only disables what is already disabled", {}, setting({ sealedMax: 0 }, reader(A, false)), NO_CHANGE],
    ["changes a fixed parameter", {}, setting({ dedupWindow: 2_048 }), "want a parameter that can be amended"],
    ["sets a value out of range", {}, setting({ roundMs: 2 ** 32 + 1_000 }), "want an integer from 250"],
    ["makes the idle wait as long as the round", {}, setting({ idleMs: table.params.roundMs }), "3/4 of roundMs"],
    [
      "lowers the transaction size limit",
      {},
      setting({ maxTxBytes: table.params.maxTxBytes - 1 }),
      "accepted transactions must still fit",
    ],
    ["turns sealed transactions off", { sealedMax: 8 }, setting({ sealedMax: 0 }), "sealing cannot be turned off"],
    ["sets a flag to 2", {}, setting({ readers: 2 }), "want 0 or 1"],
    ["sets a gas limit without an Ethereum chain", {}, setting({ "evm.gasLimit": 30_000_000 }), "no Ethereum chain"],
    [
      "targets a table with a genesis older than version 3",
      { dedupWindow: undefined },
      setting({ roundMs: 9_000 }),
      "want version 3",
    ],
  ])("is refused if it %s", (_, before, amendment, cause) => {
    expect(amended(before, amendment)).toContain(cause);
  });

  test("that upgrades to EVM rules 2 uses fixed values, not the defaults of new tables", () => {
    const { rules: _, ...evm } = defaultEvm();
    const after = amended({ evm, maxTxBytes: EVM_MAX_TX_BYTES }, setting({ "evm.faucet": 0, "evm.rules": 2 }));
    expect(after).toMatchObject({
      evm: { rules: { chainId: 0, workPerSecond: 25_000_000, idleSeconds: 10, keyless: false, development: false } },
    });
  });

  test("cannot turn sealing on for three seats", () => {
    expect(amended({}, setting({ sealedMax: 8 }), 3)).toContain("want at least 4");
  });

  test("has the encoding and the ID of the test vector", () => {
    const amendment = setting({ roundMs: 900 }, reader(A));
    const bytes = `00000001 00000007 726f756e644d73 0000000000000384 00000001 00 ${A} 01`.replaceAll(" ", "");
    expect(toHex(pack(amendmentPart, amendment))).toBe(bytes);
    expect(unpack(amendmentPart, fromHex(bytes))).toEqual(amendment);
    expect(motionIdOf({ type: "amend", amendment })).toBe(
      "37da753313ef38cf55309c6fc76caba2fdc0bd52dc6d8e1b68f102a8acb7679f",
    );
  });

  test("is rejected unless it is in canonical form", () => {
    const many = Array.from({ length: AMENDED_KEYS_MAX + 1 }, (_, i) => reader(`${i + 10}`.repeat(32) as PublicKey));
    const odd = [
      { values: [], keys: [reader(B), reader(A)] },
      setting({}, reader(A), reader(A, false)),
      setting({}, ...many),
      setting({ roundMs: -1 }),
    ];
    for (const amendment of odd) expect(validateAmendmentForm(amendment)).toMatch(/^got .*, want /);
    expect(() => unpack(amendmentPart, fromHex(`000000000000000200${B}0100${A}01`))).toThrow("out of order");
  });

  test("keeps the validators, applies from the next height, and cannot be replayed afterwards", () => {
    const change = {
      type: "amend",
      before: table.setHash as SetHash,
      until: 99,
      amendment: setting({ roundMs: 9_000 }),
    } as const;
    const approvals = [0, 1, 2].map((seat) => ({ seat, vouched: true, signature: NO_CONSENT }));
    const tx = changeTransaction({ change, consent: NO_CONSENT, approvals });
    const params = { ...table.params, roundMs: 9_000 };
    expect(pendingChange(table, 7, tx)?.set).toEqual({ from: 8, seats: table.validators, params });
    expect(pendingChange(withSet(table, { from: 8, seats: table.validators, params: table.params }), 9, tx)).toBeNull();
  });
});
