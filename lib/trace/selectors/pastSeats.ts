/** P28: who had which seat at an earlier height. */
import { faultyMax, quorum } from "@/lib/protocol/chain/quorum";
import type { View } from "@/lib/trace/view";

/** The view with the validators that decided a height. */
export function asOf(view: View, height: number): View {
  const { table, past, seatedFrom } = view;
  if (table === null || height >= seatedFrom) return view;
  const validators = (past.findLast(({ from }) => from <= height) ?? past[0])?.validators;
  if (validators === undefined) return view;
  const n = validators.length;
  return { ...view, table: { ...table, n, f: faultyMax(n), q: quorum(n), validators } };
}
