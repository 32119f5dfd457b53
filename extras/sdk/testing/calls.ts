/** Test support: what came of a call, in short. */

import type { RoundtableError } from "@/lib/client/error";
import type { Block } from "@/lib/client/values";

export const textsOf = ({ body }: Block): readonly string[] =>
  body.map(({ payload }) => new TextDecoder().decode(payload));

/** The code of the error that a call ends with, or `none`. */
export const codeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => "none",
    (error: RoundtableError) => error.code,
  );

/** Resolves to the first error of a watch, and stops the watch. */
export const firstError = (
  start: (onError: (error: RoundtableError) => void) => () => void,
): Promise<RoundtableError> =>
  new Promise((done) => {
    const stop = start((error) => {
      stop();
      done(error);
    });
  });
