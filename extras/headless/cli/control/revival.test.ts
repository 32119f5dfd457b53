/** P43: which revivals `roundtable revive` refuses without --accept-loss. */
import { expect, test } from "vitest";
import { NO_OUTPUT } from "@/extras/bridge/format/view";
import type { Vitals } from "@/extras/headless/cli/validator/readiness";
import { IN_CONFLICT, STUCK } from "@/extras/headless/cli/validator/testing";
import type { Execution } from "@/extras/headless/ethereum/execution";
import { present } from "@/lib/base/assert";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";
import { planRevival } from "./requests";

const { view } = STUCK;
const stuck = { lost: [0, 1, 2, 3], apart: [], absent: [], isCertain: true };
const ALL_LOST: Vitals = { ...STUCK, view: { ...view, agenda: { ...view.agenda, stuck } } };
const UNHEARD: Vitals = {
  ...STUCK,
  view: { ...view, agenda: { ...view.agenda, releases: view.agenda.releases.with(1, null) } },
};

function settling(vitals: Vitals, changes: Partial<Execution>): Vitals {
  const table = present(view.table, "the table");
  const params = { ...table.params, evm: { l1: { chainId: 900, deadlineSeconds: 60 } } as EvmParams };
  const execution = { ...present(IN_CONFLICT.execution, "the execution"), ...changes };
  return { ...vitals, view: { ...vitals.view, table: { ...table, params } }, execution };
}

test.each<[string, Vitals, string]>([
  ["from block 0", { ...ALL_LOST, view: { ...ALL_LOST.view, tip: { ...view.tip, height: 0 } } }, "no-chain"],
  ["from a state older than the newest state on Layer 1", settling(ALL_LOST, {}), "portal-conflict"],
  ["before the Layer 1 contract has been read", settling(ALL_LOST, { newestOutput: undefined }), "portal-unread"],
  [
    "while the Layer 1 endpoint is down",
    settling(ALL_LOST, { newestOutput: NO_OUTPUT, l1Error: "down" }),
    "portal-unread",
  ],
])("reviving a halted table %s needs --accept-loss, and then prints warnings", (_, vitals, code) => {
  expect(() => planRevival(vitals, [])).toThrow(expect.objectContaining({ code }));
  expect(planRevival(vitals, [], true).effect.match(/^Warning/gm)).toHaveLength(2);
});

test.each<[string, Vitals, string[]]>([
  ["every store is lost", ALL_LOST, []],
  ["every store is lost, but no state posted to Layer 1", settling(ALL_LOST, { newestOutput: NO_OUTPUT }), []],
  ["one of the two surviving stores is left out", STUCK, ["1"]],
  ["a connected validator has not said yet whether its store survives", UNHEARD, []],
])("a revival needs --accept-loss if %s", (_, vitals, without) => {
  const message = expect.stringMatching(/undo any final transactions after block 1 .*--accept-loss$/);
  expect(() => planRevival(vitals, without)).toThrow(expect.objectContaining({ code: "too-few-stores", message }));
  expect(planRevival(vitals, without, true).effect.match(/^Warning/gm)).toHaveLength(1);
});

test.each<[string, Vitals]>([
  ["without a Layer 1", STUCK],
  ["while the Layer 1 endpoint is down", settling(STUCK, { newestOutput: undefined, l1Error: "down" })],
])("a revival with enough surviving stores does not need --accept-loss, %s", (_, vitals) => {
  expect(planRevival(vitals, []).request).toMatchObject({ type: "revive" });
});

test("reviving a table can exclude a validator that claims to be voting, but only after some seconds without a block", () => {
  const weakened = { lost: [1], apart: [], absent: [], isCertain: false };
  const hidden = { ...STUCK, heightMs: 5_000, view: { ...view, agenda: { ...view.agenda, stuck: null, weakened } } };
  const { request, effect } = planRevival(hidden, ["3"]);
  expect(request).toMatchObject({ without: [view.table?.validators[3]?.signingKey] });
  expect(effect).not.toMatch(/Lost stores: none|Warning/);
  const notStuck = expect.objectContaining({ code: "not-stuck" });
  expect(() => planRevival(hidden, [])).toThrow(notStuck);
  expect(() => planRevival(hidden, ["1"])).toThrow(notStuck);
  expect(() => planRevival({ ...hidden, heightMs: 900 }, ["3"])).toThrow(notStuck);
});
