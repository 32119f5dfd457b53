/** A real pause, also after a test has installed fake timers. */
import { setTimeout } from "node:timers/promises";

export const sleep: (ms: number) => Promise<void> = setTimeout;
