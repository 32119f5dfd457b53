/** The states that a play has passed through, so that a sandbox that is rewound shows the play as it was then. */
import type { Play } from "@/lib/scenarios/play";

interface Progress {
  readonly play: Play | null;
  readonly isWaiting: boolean;
}

export interface PastPlays {
  /** Records the state at the stage's present position. Call it when the state's acts are done. */
  note(progress: Progress): void;
  /** Forgets what came after this position, and returns the state there; undefined if the play had not started. */
  goBack(position: number): Progress | undefined;
  forget(): void;
}

/** The list grows only with a play's steps and acts. */
export function createPastPlays(positionNow: () => number): PastPlays {
  let past: (Progress & { readonly position: number })[] = [];
  return {
    note({ play, isWaiting }) {
      const last = past.at(-1);
      if (last?.isWaiting === isWaiting && STEPPING.every((key) => last.play?.[key] === play?.[key])) return;
      // The stage may have gone back already, before `goBack` is called.
      past.push({ play, isWaiting, position: Math.max(positionNow(), last?.position ?? 0) });
    },
    goBack(position) {
      past = past.filter((it) => it.position <= position);
      return past.at(-1);
    },
    forget() {
      past = [];
    },
  };
}

/** The next look computes the other fields again. */
const STEPPING = ["state", "at", "told"] as const;
