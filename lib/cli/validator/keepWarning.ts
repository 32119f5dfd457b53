/** Tells the operator when `--keep` cannot do what it asks for (P22). */
import type { Params } from "@/lib/protocol/chain/params";
import type { HeadlessEvent } from "@/lib/validator/headless/events";

/** A warning and not a refusal, because the option is harmless and the table may depend on this seat. */
export function keepWarning(keep: number | undefined, params: Params | undefined): HeadlessEvent | null {
  if (keep === undefined || params === undefined || params.dedupWindow !== undefined) return null;
  return {
    event: "warning",
    code: "keep-ignored",
    detail: "--keep has no effect: a validator of a table with genesis version 1 or 2 needs the whole log",
  };
}
