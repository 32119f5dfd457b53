/** The buttons of the whitepaper's three edge cases. A page that only offers them need not load their scenarios. */

/** `id` and `label` are the ID and the title of a scenario. */
export const EDGE_BUTTONS = [
  { id: "committer-silent", label: "Fails to commit", sign: "commit" },
  { id: "proposer-silent", label: "Fails to propose", sign: "propose" },
  { id: "short-of-quorum", label: "Too few signatures", sign: "attest" },
] as const;

/** The buttons of "Four side by side", where each validator can show its chain twice. */
export const FOUR_BUTTONS = [...EDGE_BUTTONS, { id: "one-round", label: "Paper's rule", sign: "finality" }] as const;

/** The sentence beside the buttons while they can be pressed. */
export const edgeHint = (hasPaused: boolean): string =>
  hasPaused ? "An edge case first resumes the paused validators." : "Make one round fail, and watch the table recover.";
