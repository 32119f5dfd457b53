import { expect, test } from "vitest";
import { createStore } from "zustand/vanilla";
import type { Player, PlayerState } from "@/lib/page/state/history/player";
import { type SandboxStatus, SETTINGS } from "@/lib/validator/port/sandbox";
import type { SandboxState } from "./sandboxClient";
import { createSandboxPlayer } from "./sandboxTab";

test("play and step control the simulation, but only move through history while the user views a past event", () => {
  const done: string[] = [];
  const note =
    (what: string) =>
    (...with_: readonly unknown[]) =>
      void done.push([what, ...with_].join(" "));
  const instant = { settings: SETTINGS, commands: [], events: 7 };
  // The player reads only these two fields.
  const status = (speed: number) => ({ instant, speed }) as unknown as SandboxStatus;
  const sandboxStore = createStore<SandboxState>(() => ({ status: status(1), failed: null, warnings: [] }));
  const playerStore = createStore<PlayerState>(() => ({ mode: "live", seq: null, speed: 1 }));
  const past: Player = {
    store: playerStore,
    seek: () => Promise.resolve(true),
    live: note("live"),
    toggle: note("picture"),
    stepEvent: note("picture event"),
    stepRound: note("picture round"),
    stepFailure: note("picture failure"),
    setSpeed: note("picture speed"),
    close: note("close"),
  };
  const player = createSandboxPlayer(
    { store: sandboxStore, run: note("run"), step: note("step"), seek: note("seek") },
    past,
  );
  player.toggle();
  sandboxStore.setState({ status: status(0) });
  player.toggle();
  player.stepEvent(1);
  player.stepEvent(-1);
  player.stepRound(1);
  expect(done.splice(0)).toEqual(["run 0", "run 1", "step event", "seek 6", "step round"]);
  playerStore.setState({ mode: "held", seq: 3 });
  player.toggle();
  player.stepEvent(-1);
  player.stepRound(1);
  expect(done).toEqual(["picture", "picture event -1", "picture round 1"]);
});
