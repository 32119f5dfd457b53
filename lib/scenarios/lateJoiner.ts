/** A validator that was away for many blocks catches up and votes again. */
import { describeAsk } from "./people";
import type { Scenario, Scene } from "./scenario";
import { agree, always, failedRounds, finalSince, isSafe, name } from "./sight";

const BLOCKS_MISSED = 4;

/** The watching tab must keep running, so a browser with one validator asks another person. */
const asks = (scene: Scene): readonly number[] =>
  scene.cast.length > 1 ? [] : scene.first.peers.flatMap(({ seat }) => seat ?? []).slice(0, 1);

const away = (scene: Scene): number => asks(scene)[0] ?? scene.cast[0] ?? 0;

/** How many final blocks the paused validator lacks; 0 if none is paused. */
function missed(scene: Scene): number {
  const seat = away(scene);
  const view = scene.views.get(seat);
  if (view !== undefined) return view.mode.type === "paused" ? scene.view.tip.height - view.tip.height : 0;
  // A running validator's votes may go to the proposer alone, so only a missed turn shows that it is away.
  const hasMissedTurn = failedRounds(scene).some(({ committer, drawn }) => (drawn?.proposer ?? committer) === seat);
  return hasMissedTurn ? scene.view.tip.height - (scene.view.seats[seat]?.votedAt ?? 0) : 0;
}

function isBack(scene: Scene): boolean {
  const { height } = scene.before.tip;
  const view = scene.views.get(away(scene));
  if (view === undefined) return (scene.view.seats[away(scene)]?.votedAt ?? 0) > height;
  return view.tip.height >= height && view.mode.type === "validating";
}

export const lateJoiner: Scenario = {
  id: "late-joiner",
  title: "Late joiner syncs",
  sees: "One validator misses several blocks. When it returns, it fetches and verifies them, then votes again.",
  needs: { seats: [4, 64], cast: 1 },
  steps: [
    {
      when: always,
      asks,
      say: (scene) =>
        asks(scene).length > 0
          ? `A paused validator neither receives messages nor votes.${describeAsk(scene, asks(scene), "Pause")}`
          : `${name(scene, away(scene))} is paused: it neither receives messages nor votes. The others continue without it.`,
      focus: away,
      act: (scene) => (asks(scene).length > 0 ? [] : [{ type: "inject", seat: away(scene), fault: { type: "pause" } }]),
      expect: {
        text: `${BLOCKS_MISSED} blocks are final without it`,
        holds: (scene) => Math.min(missed(scene), finalSince(scene)) >= BLOCKS_MISSED,
      },
      within: 60,
    },
    {
      when: always,
      asks,
      say: (scene) =>
        asks(scene).length > 0
          ? `The table is ${missed(scene)} blocks ahead.${describeAsk(scene, asks(scene), "Resume")}`
          : `${name(scene, away(scene))} is back, ${missed(scene)} blocks behind, and requests the blocks it missed.`,
      focus: away,
      act: () => [{ type: "heal" }],
      expect: {
        text: "It has every block, and agrees with the other validators",
        holds: (scene) => isBack(scene) && agree(scene) && isSafe(scene),
      },
      within: 40,
    },
  ],
};
