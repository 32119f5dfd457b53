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
      "To finish the run that submitted it, add --resume. " +
      "To submit every line anew, pass --salt with a text that you have not used before.",
  );
}
