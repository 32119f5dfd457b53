/** The draw as printed in the whitepaper, modulo n − 1: the last seat never commits and is never drawn (P4, P6). */
import type { Scenario, Scene } from "./scenario";
import { always, finalSince, isSafe, name } from "./sight";

const BLOCKS = 8;

const last = ({ view }: Scene): number | null => (view.table === null ? null : view.table.n - 1);

/** How often the seat has committed or proposed since the play began. */
const turns = ({ view, first }: Scene, seat: number): number => turnsIn(view, seat) - turnsIn(first, seat);

const turnsIn = ({ seats }: Scene["view"], seat: number): number =>
  (seats[seat]?.committed ?? 0) + (seats[seat]?.proposed ?? 0);

export const whitepaper: Scenario = {
  id: "whitepaper",
  title: "Whitepaper mode: the last seat is never drawn",
  sees: "The whitepaper's rule takes the random value modulo n − 1. Watch which seats commit and propose, and which never does.",
  needs: { seats: [2, 64], cast: 0, delegation: "whitepaper" },
  steps: [
    {
      when: always,
      say: (scene) => `This table uses the whitepaper's rule, and ${name(scene, last(scene))} has the last seat.`,
      focus: last,
      expect: { text: `${BLOCKS} blocks become final`, holds: (scene) => finalSince(scene) >= BLOCKS },
      within: 80,
    },
    {
      when: always,
      say: (scene) => `${name(scene, last(scene))} attested and voted in all of them, but was never drawn to propose.`,
      focus: last,
      expect: {
        text: "The last seat has neither committed nor proposed; others have",
        holds: (scene) =>
          turns(scene, last(scene) ?? 0) === 0 &&
          scene.view.seats.some((_, seat) => turns(scene, seat) > 0) &&
          isSafe(scene),
      },
      within: 4,
    },
  ],
};
