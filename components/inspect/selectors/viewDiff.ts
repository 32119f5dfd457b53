/** The changes that one event made to the view: fields with their values before and after. */
import type { View } from "@/lib/trace/view";

export interface Change {
  /** `rounds.0.attested.2.seat` */
  readonly path: string;
  /** Undefined if the field was absent before, or is absent after. */
  readonly before: string | undefined;
  readonly after: string | undefined;
}

/** An event that replaces a whole table changes hundreds of fields. */
export const CHANGES_MAX = 60;

/** Every event changes these. */
const ALWAYS = new Set(["seq", "at"]);

export function changesOf(before: View, after: View): readonly Change[] {
  const changes: Change[] = [];
  compare("", before, after, changes);
  return changes.filter(({ path }) => !ALWAYS.has(path)).slice(0, CHANGES_MAX);
}

function compare(path: string, before: unknown, after: unknown, into: Change[]): void {
  if (before === after || into.length > CHANGES_MAX + ALWAYS.size) return;
  if (isObject(before) && isObject(after)) {
    for (const key of new Set([...Object.keys(before), ...Object.keys(after)]))
      compare(path === "" ? key : `${path}.${key}`, before[key], after[key], into);
    return;
  }
  into.push({ path, before: words(before), after: words(after) });
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;

const words = (value: unknown): string | undefined => (value === undefined ? undefined : JSON.stringify(value));
