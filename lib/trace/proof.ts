/** The result of verifying a recording by running its inputs again, and its wording. */
import { countOf } from "@/lib/base/format";

export type Proof =
  | { readonly type: "checking" }
  /** The file has no recorded inputs. */
  | { readonly type: "none" }
  /** The verification itself failed: this says nothing about the file. */
  | { readonly type: "unknown"; readonly detail: string }
  /** The result differs, but the recording was made under other rules: this says nothing about the file. */
  | { readonly type: "other rules"; readonly recorded: number; readonly here: number }
  /** The result is the same. `covered`: null for a simulated run, of which every event is checked. */
  | { readonly type: "alike"; readonly steps: number; readonly covered: Covered | null; readonly digest: string }
  /** `line` of the file, from 1; null if the difference is in no single line. */
  | { readonly type: "differs"; readonly line: number | null; readonly detail: string };

/** Which of the displayed events follow from the recorded inputs. */
export interface Covered {
  readonly events: number;
  /** All displayed events. */
  readonly of: number;
  /** Events before this one do not. */
  readonly from: number;
  /** Events after this one do not; null: all up to the last one do. */
  readonly until: number | null;
}

/** Says what the check does not cover: links, clocks, and everything outside of the recording. */
export function describeCover({ events, of, from, until }: Covered): string {
  const outside = until === null ? `before event ${from}` : `before event ${from} or after event ${until}`;
  return `Of ${countOf(of, "event")}, ${events} ${events === 1 ? "follows" : "follow"} from the recorded inputs. The others (messages, links, the mempool …), all times and everything ${outside} are reported by the tab, not verified`;
}
