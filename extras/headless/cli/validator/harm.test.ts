import { expect, test } from "vitest";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { PRESETS } from "@/lib/protocol/chain/params";
import { harmWarning } from "./seat";

test("P40: a ready validator warns of a large clock drift tolerance (maxDriftMs) only if the table has an Ethereum chain", () => {
  const ready = { event: "readiness", reason: null, detail: "", missing: [] } as const;
  const params = { ...PRESETS.live, maxDriftMs: 3_600_000, evm: defaultEvm() };
  expect(harmWarning(ready, params)).toMatchObject({ code: "harmful-value" });
  expect(harmWarning(ready, { ...params, maxDriftMs: 60_000 })).toBeNull();
  expect(harmWarning(ready, { ...params, evm: undefined })).toBeNull();
  expect(harmWarning({ event: "stopped" }, params)).toBeNull();
});
