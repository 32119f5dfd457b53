/** A whole browser that is killed or stopped: its seats come back, and have never said two things. */
import { expect, type Page } from "@playwright/test";
import { type Actor, createNetwork, expectBlocks, expectRole, expectSameOrder, JOIN_MS } from "@/e2e/helpers/actors";
import { test } from "@/e2e/helpers/ownBrowsers";
import { expectOneVotePerSlot } from "@/e2e/helpers/votes";
import type { TraceEvent } from "@/lib/trace/trace";
import type { RoundtableApi } from "@/lib/validator/session/api";

type Counted = Extract<TraceEvent, { type: "counted" }>;

test("after the browser is killed mid-round, three of four reopened tabs resume the chain", async ({
  startBrowser,
  baseURL,
}) => {
  const first = await startBrowser();
  const network = createNetwork(first.context, baseURL ?? "");
  const tabs = await network.open(4);
  await expectBlocks(tabs[0] as Actor, 1);
  const { room: code, tip } = await (tabs[0] as Actor).status();
  const votes: Counted[] = [];
  for (const { page } of tabs) await tellVotes(page, (vote) => votes.push(vote));
  const sent = await Promise.all(tabs.flatMap((tab) => FIVE.map((text) => tab.submit(`${tab.name} ${text}`))));
  await atOwnVote((tabs[0] as Actor).page, first.kill);

  const second = await startBrowser(first.profile);
  const again = createNetwork(second.context, baseURL ?? "");
  const back = [await again.tab(code), await again.tab(code), await again.tab(code)];
  for (const tab of back) await expectRole(tab, "validating");
  expect(new Set(await Promise.all(back.map(async (tab) => (await tab.status()).seat))).size).toBe(3);
  for (const tab of back) await expectBlocks(tab, 2);
  for (const tab of back) expect(await tab.blockId(tip.height)).toBe(tip.id);
  back.push(await again.tab(code));
  await expectRole(back[3] as Actor, "validating");
  const accepted = sent.map(({ id }) => id);
  await expectSameOrder(back, accepted);
  await expectOneVotePerSlot(back, votes);
  expect([...network.mishaps, ...again.mishaps]).toEqual([]);
});

test("a tab that is suspended while the table starts loses its seat, and rejoins when it resumes", async ({
  network,
  startBrowser,
  baseURL,
}) => {
  const other = await startBrowser();
  const code = await network.room({ seats: 4 });
  const ada = await createNetwork(other.context, baseURL ?? "").tab(code, "?new");
  await expect(ada.page.getByText("1 of 4 seats taken")).toBeVisible();
  await other.signalRenderers("SIGSTOP");
  const awake: Actor[] = [];
  for (let i = 0; i < 3; i++) awake.push(await network.tab(code, "?new"));
  const [ben] = awake as [Actor];
  const lobby = ben.page.getByRole("main");
  // P25: a quorum is connected, and the fourth has fifteen seconds to sign the draft.
  await expect(lobby).toContainText("did not respond while the table was starting. 3 of 4 seats taken.", {
    timeout: JOIN_MS,
  });
  await other.signalRenderers("SIGCONT");
  for (const tab of [ada, ...awake]) await expectRole(tab, "validating");
  expect((await ada.status()).seat).toBe(3);
  await expectBlocks(ben, 2);
});

const FIVE = ["one", "two", "three", "four", "five"];

/** Runs it the moment the validator of this page has attested; resolves when that is done. */
function atOwnVote(page: Page, run: () => Promise<void>): Promise<void> {
  return new Promise((resolve, reject) => {
    const armed = page
      .exposeFunction("ownVote", () => void run().then(resolve, reject))
      .then(() =>
        page.evaluate(() => {
          const api = window.roundtable as RoundtableApi;
          const { seat } = api.status();
          const stop = api.on("counted", (vote) => {
            if (vote.seat !== seat || vote.kind !== "attest") return;
            stop();
            void window.ownVote();
          });
        }),
      );
    armed.catch(reject);
  });
}

/** Every vote counted in this page from now on. */
async function tellVotes(page: Page, onVote: (vote: Counted) => void): Promise<void> {
  await page.exposeFunction("voteCounted", onVote);
  await page.evaluate(() =>
    (window.roundtable as RoundtableApi).on("counted", (vote) => void window.voteCounted(vote)),
  );
}

declare global {
  interface Window {
    ownVote(): Promise<void>;
    voteCounted(vote: Counted): Promise<void>;
  }
}
