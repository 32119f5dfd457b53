import type { Page } from "@playwright/test";
import { afterEach, expect, test, vi } from "vitest";
import type { Fault } from "@/lib/trace/fault";
import { namedTab, withDefaultSealing } from "./tabs";

afterEach(() => void vi.unstubAllGlobals());

/** A tab whose `status()` and `view()` show each change 20 ms late, as a page's batches do. */
function slowTab() {
  const shown = { role: "validating", faults: [] as object[] };
  const show = (role: string, ...faults: object[]) => void setTimeout(() => Object.assign(shown, { role, faults }), 20);
  vi.stubGlobal("roundtable", {
    status: () => shown,
    view: () => shown,
    pause: () => show("paused"),
    resume: () => show("validating"),
    faults: {
      inject(fault: Fault) {
        const active = { id: 1, seat: 0, sinceMs: 1, fault };
        show("paused", active);
        return active;
      },
      heal: () => show("validating"),
      healAll: () => 0,
    },
  });
  const evaluate = async (run: (given: unknown) => unknown, given: unknown) => structuredClone(run(given));
  const page = { evaluate, addInitScript: vi.fn(), emulateMedia: vi.fn(), isClosed: () => false };
  return namedTab(page as unknown as Page, "Ada", "code", []);
}

/** A tab without a table that reports this error after a reload. @param joinsAt the call of `view()` that first has the table */
function troubledTab(code: string, joinsAt: number) {
  let looks = 0;
  const roundtable = {
    view: () => ({ table: ++looks < joinsAt ? null : {}, mode: { type: "observing" } }),
    status: () => ({ role: looks < joinsAt ? "joining" : "observing", trouble: { code } }),
  };
  vi.stubGlobal("roundtable", roundtable);
  vi.stubGlobal("window", { roundtable });
  const page = {
    evaluate: async (run: () => unknown) => run(),
    addInitScript: vi.fn(),
    emulateMedia: vi.fn(),
    reload: async () => null,
    isClosed: () => false,
    on: () => page,
    off: () => page,
  };
  return namedTab(page as unknown as Page, "Ada", "code", []);
}

test("the reload of a tab that is refused a seat resolves only when the tab has its table", async () => {
  const tab = await troubledTab("room-sealed", 4);
  await tab.reload();
  expect((await tab.view()).table).not.toBeNull();
});

test("the reload of a tab that cannot get its table resolves, so that the test can read the error", async () => {
  const tab = await troubledTab("unknown-room", Number.POSITIVE_INFINITY);
  await tab.reload();
  expect((await tab.status()).trouble?.code).toBe("unknown-room");
});

test.each([
  [4, {}, 256],
  [3, {}, undefined],
  [4, { sealedMax: 0 }, 0],
  [4, { maxTxBytes: 2_048 }, undefined],
])("a table of %i tabs with the parameters %j has the sealedMax %s", (seats, params, sealedMax) => {
  expect(withDefaultSealing(seats, { api: true, params })).toEqual({ api: true, params: { ...params, sealedMax } });
});

test("a heal does not overtake an earlier pause", async () => {
  const ada = await slowTab();
  await Promise.all([ada.pause(), ada.heal()]);
  expect((await ada.status()).role).toBe("validating");
});

test("status shows the new role when the heal of one injected pause resolves", async () => {
  const ada = await slowTab();
  await ada.heal(await ada.inject({ type: "pause" }));
  expect((await ada.status()).role).toBe("validating");
});

test("status shows the new role when a heal resolves whose function has selected a pause", async () => {
  const ada = await slowTab();
  await ada.inject({ type: "pause" });
  await ada.heal(({ fault }) => fault.type === "pause");
  expect((await ada.status()).role).toBe("validating");
});
