/** P40: a table can have a harmful value from its history, or from the server's API. */

import type { HeadlessEvent } from "@/extras/headless/events";
import { harmIn } from "@/lib/protocol/chain/harm";
import type { Params } from "@/lib/protocol/chain/params";

/** Warns when the validator becomes ready, because until then it may not know of an amendment that has corrected the value. */
export function harmWarning(event: HeadlessEvent, params: Params | undefined): HeadlessEvent | null {
  const harm = params && event.event === "readiness" && !event.reason ? harmIn(params) : undefined;
  if (harm === undefined) return null;
  return { event: "warning", code: "harmful-value", detail: `${harm}. Correct it with \`roundtable amend\`` };
}
