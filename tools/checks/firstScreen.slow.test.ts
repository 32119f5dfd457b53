/**
 * The story of the start page, on its own table: whenever somebody silences a validator, a round fails for it and the
 * next one decides, within thirty seconds. It stands here because only this layer may import page and sandbox.
 */

import { expect, test } from "vitest";
import { LIVING_SETTINGS, LIVING_SPEED, SILENT, SUBMIT_MS } from "@/extras/sandbox/page/livingTable";
import { hasFailed, nextToSilence, silenceOf, silenceStage } from "@/extras/sandbox/page/selectors/silence";
import { advance, createSandbox, perform, type Sandbox } from "@/extras/sandbox/table";
import { copyOf } from "@/extras/sandbox/timeline";
import { present } from "@/lib/base/assert";
import { paymentOf } from "@/lib/scenarios/samplePayments";

const STORY_MS = 30_000 * LIVING_SPEED;
/** More than one height, so that the silence begins in every phase and hits every seat. */
const MOMENTS_MS = Array.from({ length: 40 }, (_, at) => 2_000 + 173 * at);
const POLL_MS = 50;

interface Story {
  readonly sandbox: Sandbox;
  /** Of the next look. */
  atMs: number;
}

/** Lives on until a time, or until it is over. */
function run(story: Story, untilMs: number, isOver: () => boolean): void {
  const { sandbox } = story;
  for (; story.atMs < untilMs && !isOver(); story.atMs += POLL_MS) {
    const { atMs } = story;
    if (atMs % SUBMIT_MS === 0) perform(sandbox, { type: "submit", seat: 0, text: paymentOf(atMs / SUBMIT_MS) });
    advance(sandbox, atMs);
  }
}

/** Until somebody is silenced all stories are one. */
const calm: Story = { sandbox: createSandbox(LIVING_SETTINGS), atMs: 0 };

test.each(MOMENTS_MS)(
  "in the start page's demo, silencing a validator at %i ms makes a round fail, and the next round finalizes a block",
  (beganMs) => {
    run(calm, beganMs, () => false);
    const story = { ...calm, sandbox: copyOf(calm.sandbox) };
    const { sandbox } = story;
    const view = () => present(sandbox.views[0], "the view of seat 0");
    const seat = present(nextToSilence(view()), "a seat to silence");
    const silence = silenceOf(view(), seat);
    for (const fault of SILENT) perform(sandbox, { type: "inject", seat, fault });
    const stage = () => silenceStage(view(), silence);
    run(story, beganMs + STORY_MS, () => hasFailed(stage()));
    expect(stage()).toMatchObject({ type: "failed", why: `seat ${seat} was paused` });
    perform(sandbox, { type: "heal", seat, fault: null });
    const { round } = present(view().rounds.at(-1), "a round");
    run(story, beganMs + STORY_MS, () => stage().type === "decided");
    const decided = stage();
    if (decided.type !== "decided") return expect.fail(`the story stands at ${decided.type}`);
    expect(view().blocks.find(({ height }) => height === decided.height)?.finalRound).toBe(round);
  },
);
