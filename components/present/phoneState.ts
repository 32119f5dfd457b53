/**
 * The phone's side of a presentation: the screen's last message, and whether the screen still responds. A screen that
 * closes announces it. The phone detects a crashed, sleeping or offline screen by polling.
 */
import type { Screen } from "@/lib/network/signaling/remote";
import { readScreen } from "./lesson";
import { openRemote, type RemotePlatform } from "./remote";

export interface PhoneState {
  /** Null until the screen's first message. */
  readonly screen: Screen | null;
  /** Whether the server answers. */
  readonly isReached: boolean;
  /** True if the screen did not respond to a tap in time. */
  readonly isUnheard: boolean;
}

export interface Phone {
  /** Advances the lesson. */
  moveOn(): void;
  close(): void;
}

/** Timeout for the response to a tap. The screen responds immediately unless it is busy. */
const RESPONSE_MS = 5_000;
/** The phone polls a screen that has been silent for this long. */
const QUIET_MS = 10_000;

export const PHONE_OPENS: PhoneState = { screen: null, isReached: true, isUnheard: false };

export function openPhone(platform: RemotePlatform, id: string, onChange: (state: PhoneState) => void): Phone {
  let state = PHONE_OPENS;
  let count = 0;
  let cancel = (): void => undefined;

  function change(changes: Partial<PhoneState>): void {
    state = { ...state, ...changes };
    onChange(state);
  }

  function after(delayMs: number, run: () => void): void {
    cancel();
    cancel = platform.after(delayMs, run);
  }

  function tap(what: "here" | "on"): void {
    remote.say({ tap: what, count: ++count });
    after(RESPONSE_MS, () => {
      change({ isUnheard: true });
      after(QUIET_MS, () => tap("here"));
    });
  }

  function hear(word: unknown): void {
    const screen = readScreen(word);
    change({ screen, isUnheard: false });
    cancel();
    if (screen !== null && screen.state !== "ended") after(QUIET_MS, () => tap("here"));
  }

  const remote = openRemote(platform, id, "phone", hear, (isReached) => change({ isReached }));
  tap("here");
  return {
    moveOn() {
      change({ isUnheard: false });
      tap("on");
    },
    close() {
      cancel();
      remote.close();
    },
  };
}
