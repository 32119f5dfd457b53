/**
 * Decides whether an input goes on after its first line, which is sent alone. All later salts derive from that line
 * (salts.ts), so if the table lacks it, the input is new. Otherwise only the user knows whether this is a rerun.
 */

/** Stops an input before its second line. The message says how to go on. */
export class FirstLineError extends Error {}

export interface FirstLineRule {
  readonly resume: boolean;
  /** True if an earlier attempt of this run may have submitted the line. */
  readonly wasRetried: boolean;
}

/** @throws FirstLineError if no later line may be sent */
export function checkFirstLine(
  result: { readonly duplicate: boolean } | { readonly code: string; readonly detail: string },
  { resume, wasRetried }: FirstLineRule,
): void {
  // Correcting the first line changes all salts, so a rerun would order the later lines again.
  if ("code" in result)
    throw new FirstLineError(`The first line was refused, so no later line was sent: ${result.code}: ${result.detail}`);
  if (!result.duplicate || resume) return;
  const cause = wasRetried ? " This run repeated a request, and may have submitted that line itself." : "";
  throw new FirstLineError(
    `The table already has the first line, so no later line was sent.${cause} ` +
      "If no other input began with that line, add --resume to finish this one. " +
      "Otherwise pass --salt with a text that you have not used before, which submits every line anew.",
  );
}

/**
 * The result of a later line that the table has, although the first line was new and no request was repeated. The table has
 * forgotten the first line of an earlier input, or another run began with it at the same moment.
 */
export const SHARED_LINE = {
  code: "duplicate",
  detail:
    "the table has this line from an input with the same first line; to order it again, submit it with a new --salt",
} as const;

/** The advice for a run that ends before its first line is accepted. `--resume` could take another input for this one. */
export const NOT_BEGUN = "Run the same command again.";
