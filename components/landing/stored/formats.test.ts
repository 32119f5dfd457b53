/** Items of local and session storage, and a shared moment, exactly as a release wrote them. Add a row for a new format, and never edit one. */

import { readFileSync } from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { createSamples } from "@/components/four/state/samples";
import { openKeyring } from "@/extras/ethereum/page/wallet/keyring";
import { memoryStorage } from "@/lib/base/testing/memoryStorage";
import { openMoment } from "@/lib/page/state/actions/momentLink";
import { recentTables } from "@/lib/page/state/joining/recentTables";
import { forgetStarter, rememberStarter, starterOf } from "@/lib/page/state/joining/starter";
import { createPracticeMemory } from "@/lib/page/state/lab/practiceMemory";
import { type Placed, placeFeatures } from "@/lib/page/state/neighbours/windowPlaces";
import { readTraceFile } from "@/lib/trace/traceFile";

const stored = (key: string, text: string) => memoryStorage(new Map([[key, text]]));

test.each([
  ["1.6.0", `[{"code":"7QK4MZ2X","name":"Demo","networkId":"${"ab".repeat(32)}","seenAtMs":1798900000000}]`],
  [
    "1.7.0",
    '[{"code":"7QK4MZ2X","name":"Demo","networkId":null,"seenAtMs":1798900000000,"four":"00000000,11111111,22222222,33333333"}]',
  ],
])("the visited tables of %s are read whole", (_, text) => {
  expect(recentTables(stored("roundtable/tables", text))).toEqual(JSON.parse(text));
});

test("the place of a window of 1.7.0 is read", () => {
  const memory = stored(
    "roundtable/windows",
    '[{"query":"seat=abababab","left":960,"top":520,"width":960,"height":430}]',
  );
  const features = placeFeatures(memory, "seat=abababab", { screenX: 0, screenY: 0 } as Placed);
  expect(features).toEqual(["popup", "left=960", "top=520", "width=960", "height=430"]);
});

test("a host's secret of 2.0.0 is read, also after the host has started other tables", () => {
  vi.stubGlobal("window", { localStorage: stored("roundtable/starter", "7QK4MZ2X/abab") });
  onTestFinished(() => void vi.unstubAllGlobals());
  for (const code of ["AAAAAAAA", "BBBBBBBB"]) rememberStarter(code, "cdcd");
  forgetStarter("AAAAAAAA");
  expect(["7QK4MZ2X", "AAAAAAAA", "BBBBBBBB"].map(starterOf)).toEqual(["abab", null, "cdcd"]);
  expect(window.localStorage.getItem("roundtable/starter")).toBe("BBBBBBBB/cdcd 7QK4MZ2X/abab");
});

test.each([
  ["0", false],
  ["1798899999000", false],
  ["1798900001000", true],
  ["Infinity", true],
])("the end %s of the sample payments of 1.7.0 is read", (text, isPaying) => {
  const clock = { dateMs: () => 1_798_900_000_000, after: () => () => undefined };
  const { store } = createSamples("7QK4MZ2X", stored("roundtable/payments/7QK4MZ2X", text), clock);
  expect(store.getState()).toBe(isPaying);
});

test("an Ethereum account of 1.8.0 is read whole, with its transactions, tokens and withdrawals", async () => {
  const address = "0x7E5F4552091A69125d5DfCb7b8C2659029395Bdf";
  const text = `{"privateKey":"0x${"0".repeat(63)}1","name":"Ada","sent":[{"hash":"0x01","title":"Pay Ben","envelope":"cd","after":4}],"balance":"7","tokens":["0x02"],"withdrawals":[{"blockNumber":"0x7","topics":[],"data":"0x03"}]}`;
  const local = stored(`roundtable/ethereum/ab/${address}`, text);
  const { own } = await openKeyring({ local, session: null, locks: undefined }, "ab", "Ada", address);
  expect(own).toEqual({ ...JSON.parse(text), address });
});

test("a practice validator of 1.8.0 is read", () => {
  const key = "ab".repeat(32);
  const local = stored(`roundtable/practice/7QK4MZ2X/${key}`, '{"name":"Ben","host":"observer"}');
  expect(createPracticeMemory(local, undefined, "7QK4MZ2X").list()).toEqual([{ key, name: "Ben", host: "observer" }]);
});

test("a moment that a page of 1.8.0 has compressed and encrypted opens with the key of its link", async () => {
  const fetch = async () => new Response(readFileSync(new URL("testing/lies.moment", import.meta.url)));
  const text = await openMoment({ fetch, subtle: crypto.subtle }, "id", "#06e9b989c51f28eb3f247b98e30cca6f");
  const trace = text.ok ? await readTraceFile(text.value) : text;
  expect(trace).toMatchObject({ ok: true, value: { perspectives: [{ events: [{ type: "accused", seat: 3 }] }] } });
});
