/** A hostile validator as an actor: a process (hostile/seat.program.ts) that has a real seat, and does what it is told. */

import { join } from "node:path";
import { expect } from "@playwright/test";
import { test as base } from "@/e2e/helpers/ownBrowsers";
import { READY_MS } from "@/e2e/helpers/processes";
import type { HeadlessEvent } from "@/extras/headless/events";
import type { Workspace } from "@/tools/harness/workspace";
import type { DeedName } from "./hostile/deeds";
import type { Told } from "./hostile/seat.program";

export interface Mallory {
  validates(): Promise<void>;
  /** Does it to the neighbour in that seat, and resolves to how many messages that took. */
  does(deed: DeedName, to: number): Promise<number>;
  signal(signal: "SIGSTOP" | "SIGCONT" | "SIGKILL"): void;
}

/** A flood is over after this time at the latest, on a machine that does other things as well. */
const DEED_MS = 60_000;

export const test = base.extend<{ startMallory: (room: string) => Promise<Mallory> }>({
  startMallory: ({ workspace, baseURL }, use) => use(async (room) => startMallory(workspace, baseURL ?? "", room)),
});

function startMallory({ start, folder }: Workspace, origin: string, room: string): Mallory {
  const events: HeadlessEvent[] = [];
  const told: Told[] = [];
  const args = ["--import", "tsx", "e2e/chaos/hostile/seat.program.ts", origin, room, join(folder, room)];
  const { child, say } = start(process.execPath, args, {
    stdout(line) {
      const said = JSON.parse(line) as HeadlessEvent | Told;
      if ("told" in said) told.push(said);
      else events.push(said);
    },
  });
  const modes = () => events.filter((event) => event.event === "mode").map(({ mode }) => mode);
  return {
    validates: () =>
      expect.poll(() => modes().at(-1), { message: "mallory validates", timeout: READY_MS }).toBe("validating"),
    async does(deed, to) {
      const respond = () => told.findLast(({ asked }) => asked.deed === deed && asked.to === to);
      say(JSON.stringify({ deed, to }));
      await expect.poll(respond, { message: `${deed}, to seat ${to}`, timeout: DEED_MS }).toBeDefined();
      const done = respond();
      if (done?.told !== "done") throw new Error(`${deed}, to seat ${to}: ${done?.why}`);
      return done.messages;
    },
    signal: (signal) => void child.kill(signal),
  };
}
