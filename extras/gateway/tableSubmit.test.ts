/** P19: what a client is told if the table's observer stops during a submission. */
import { expect, test } from "vitest";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import { STOPPED } from "@/lib/validator/runtime/validatorRuntime";
import { createSubmit } from "./tableSubmit";

const TX = { namespace: 1, salt: new Uint8Array(), payload: Uint8Array.of(1) };

test.each<[string, string, Partial<typeof BEFORE_ALL>]>([
  ["a full disk", "storage-full", { mode: { type: "stopped", code: "storage-quota", detail: "" } }],
  ["a disk that its view still shows as almost full", "storage-full", { storageFull: true }],
  ["a locked store", "not-started", { mode: { type: "stopped", code: "storage-blocked", detail: "" } }],
])("if the observer is stopped by %s, only the transactions that it has not stored get %s", async (_, code, change) => {
  let view = BEFORE_ALL;
  const observer = {
    view: () => view,
    error: () => null,
    isInRoom: () => true,
    isDurable: () => true,
    isTurnedAway: () => false,
    async ask() {
      view = { ...view, ...change };
      return {
        results: [
          { ok: true, id: "stored", duplicate: false },
          { ok: false, id: null, rejection: STOPPED },
        ],
      };
    },
  };
  const submit = createSubmit(
    { observer, failures: () => ({ halted: false }) } as never,
    () => false,
    new AbortController().signal,
  );
  expect(await submit([TX, TX], 0, "ada").outcomes).toMatchObject([{ value: { id: "stored" } }, { error: { code } }]);
});
