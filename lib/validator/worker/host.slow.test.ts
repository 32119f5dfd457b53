/** What a tab's worker does when its validator starts again, is paused, or both (P14, P16, P17). */
import { afterEach, describe, expect, test } from "vitest";
import { createTestHosts, type TestHosts, type TestTab } from "./testing/testHosts";

let hosts: TestHosts | null = null;
afterEach(async () => {
  await hosts?.close();
  hosts = null;
});

async function open(...given: Parameters<typeof createTestHosts>): Promise<TestHosts> {
  hosts = await createTestHosts(...given);
  return hosts;
}

const failuresOf = ({ said }: TestTab) => said.filter(({ type }) => type === "failed");

const submit = (tab: TestTab, count: number): void => {
  for (let i = 0; i < count; i++) {
    const payload = new Uint8Array([i & 255, i >> 8]);
    void tab.post({
      type: "ask",
      asked: [{ id: -1 - i, question: { type: "submit", payload, namespace: 0, salt: payload } }],
    });
  }
};

describe("P17: a validator that restarts from its store while its connections stay open", () => {
  const RESTARTS: readonly (readonly [string, (tab: TestTab) => void])[] = [
    ["because the page asked for it", (tab) => void tab.post({ type: "restart" })],
    [
      "because a write failed (P16)",
      (tab) => {
        tab.failingWrites = 1;
      },
    ],
  ];
  test.each(RESTARTS)("takes part in consensus again if it restarted %s", async (_, strike) => {
    const { tabs, until, pass } = await open(4);
    const [ada, , cai] = tabs as [TestTab, TestTab, TestTab, TestTab];
    await until(() => cai.finalHeight() >= 2);
    strike(cai);
    await pass(1_500);
    const reached = Math.max(ada.finalHeight(), cai.finalHeight());
    await until(() => tabs.every((tab) => tab.finalHeight() >= reached + 3));
    expect(await cai.mode()).toBe("validating");
    expect(tabs.flatMap(failuresOf)).toEqual([]);
    const response = await ada.ask({ type: "trace", fromSeq: 0 });
    const accused = response.type === "trace" && response.events.filter(({ type }) => type === "accused");
    expect(accused).toEqual([]);
  });

  test("takes part in consensus again, even if its peers' hello messages were still queued by a pause at the restart", async () => {
    const { tabs, until, pass, linkAnew } = await open(4);
    const cai = tabs[2] as TestTab;
    await until(() => cai.finalHeight() >= 2);
    await cai.post({ type: "pause" });
    linkAnew(2);
    await pass(500);
    await cai.post({ type: "restart" });
    await pass(500);
    await cai.post({ type: "resume" });
    const reached = Math.max(...tabs.map((tab) => tab.finalHeight()));
    await until(() => cai.finalHeight() >= reached + 3);
    expect(await cai.mode()).toBe("validating");
  });
});

describe("a request for a block, while a restart has closed the store,", () => {
  const BLOCK = { type: "block", height: 1 } as const;
  const FOUND = { block: { header: { height: 1 } } };

  async function openPaused(): Promise<TestHosts & { readonly ada: TestTab }> {
    const opened = await open(1);
    const ada = opened.tabs[0] as TestTab;
    await opened.until(() => ada.finalHeight() >= 2);
    await ada.post({ type: "pause" });
    await opened.pass(1_000);
    return { ...opened, ada };
  }

  test("gets its response from the next run", async () => {
    const { ada } = await openPaused();
    let isRestarting = true;
    void ada.post({ type: "restart" }).finally(() => {
      isRestarting = false;
    });
    const asked = [];
    // One request at each asynchronous step of the restart.
    for (; isRestarting; await Promise.resolve()) asked.push(ada.ask(BLOCK));
    for (const response of await Promise.all(asked)) expect(response).toMatchObject(FOUND);
  });

  test("fails with `not-started`, as a submission does, until the store opens again", async () => {
    const { ada, pass } = await openPaused();
    ada.setLocked(true);
    await ada.post({ type: "restart" });
    expect(await ada.ask(BLOCK)).toMatchObject({ code: "not-started" });
    ada.setLocked(false);
    await pass(10_000);
    expect([await ada.ask(BLOCK), failuresOf(ada)]).toMatchObject([FOUND, []]);
  });
});

describe("a validator that is paused", () => {
  test("P14: finalizes at most the block in progress until it is resumed, even as the only validator", async () => {
    const { tabs, until, pass } = await open(1, { maxBlockTxs: 1 });
    const ada = tabs[0] as TestTab;
    submit(ada, 30);
    await until(() => ada.finalHeight() >= 3);
    await ada.post({ type: "pause" });
    const before = ada.finalHeight();
    await pass(10_000);
    expect(ada.finalHeight() - before).toBeLessThanOrEqual(1);
    expect(await ada.mode()).toBe("paused");
    await ada.post({ type: "resume" });
    await until(() => ada.finalHeight() >= 30);
    expect(await ada.mode()).toBe("validating");
  });

  test("is still paused after a restart from its store", async () => {
    const { tabs, until, pass } = await open(1);
    const ada = tabs[0] as TestTab;
    await until(() => ada.finalHeight() >= 3);
    await ada.post({ type: "pause" });
    await pass(1_000);
    const before = ada.finalHeight();
    await ada.post({ type: "restart" });
    await pass(10_000);
    expect(ada.finalHeight()).toBe(before);
    expect(await ada.mode()).toBe("paused");
    await ada.post({ type: "resume" });
    expect(await ada.mode()).toBe("validating");
    await until(() => ada.finalHeight() >= before + 3);
  });

  test("in the middle of a restart starts up paused", async () => {
    const { tabs, until, pass } = await open(1);
    const ada = tabs[0] as TestTab;
    await until(() => ada.finalHeight() >= 3);
    const restarted = ada.post({ type: "restart" });
    await ada.post({ type: "pause" });
    await restarted;
    const before = ada.finalHeight();
    await pass(10_000);
    expect(ada.finalHeight()).toBe(before);
    expect(await ada.mode()).toBe("paused");
  });
});

describe("P16: a validator whose disk", () => {
  test("fails occasionally keeps running, however many failures add up", async () => {
    const { tabs, until } = await open(1);
    const ada = tabs[0] as TestTab;
    for (let hiccup = 0; hiccup < 8; hiccup++) {
      const before = ada.finalHeight();
      await until(() => ada.finalHeight() >= before + 2);
      ada.failingWrites = 1;
      await until(() => ada.failingWrites < 1);
    }
    const before = ada.finalHeight();
    await until(() => ada.finalHeight() >= before + 2);
    expect(failuresOf(ada)).toEqual([]);
  });

  test("is full warns about it, and resumes by itself once there is space", async () => {
    const { tabs, until, pass } = await open(1);
    const ada = tabs[0] as TestTab;
    const warning = () => ada.said.findLast((said) => said.type === "warning")?.warning;
    await until(() => ada.finalHeight() >= 2);
    ada.setFull(true);
    await pass(30_000);
    await until(() => warning()?.code === "disk-full");
    const before = ada.finalHeight();
    ada.setFull(false);
    await until(() => ada.finalHeight() >= before + 2);
    expect([await ada.mode(), warning(), failuresOf(ada)]).toEqual(["validating", null, []]);
  });

  test("fails six times with no block in between gives up with a storage error", async () => {
    const { tabs, until, pass } = await open(1);
    const ada = tabs[0] as TestTab;
    await until(() => ada.finalHeight() >= 2);
    ada.failingWrites = 1_000;
    await pass(60_000);
    expect(failuresOf(ada)).toMatchObject([{ type: "failed", code: "storage" }]);
    expect(1_000 - ada.failingWrites).toBe(6);
  });
});
