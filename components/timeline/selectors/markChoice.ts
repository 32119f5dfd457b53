/**
 * Chooses the marks of a timeline that are drawn if there are too many. Votes are the most frequent and least
 * informative marks, so all of them are left out first: with only some of its votes drawn, a seat would look as if it
 * had not voted. The remaining marks are thinned out evenly.
 */
import { countOf } from "@/lib/base/format";
import { formatList } from "@/lib/trace/selectors/rounds";
import type { Mark } from "./timeline";

export interface Choice {
  readonly marks: readonly Mark[];
  /** "1800 votes and 1 other sign"; null if all are drawn. */
  readonly missing: string | null;
}

export function chooseMarks(all: readonly Mark[], marksMax: number): Choice {
  if (all.length <= marksMax) return { marks: all, missing: null };
  const nonVotes = all.filter((mark) => !isVote(mark));
  const marks = spread(nonVotes, marksMax);
  const votes = all.length - nonVotes.length;
  const others = nonVotes.length - marks.length;
  const words = [...count(votes, "vote"), ...count(others, votes === 0 ? "sign" : "other sign")];
  return { marks, missing: formatList(words) };
}

const isVote = ({ sign }: Mark): boolean => sign === "attest" || sign === "finality";

/** At most so many items, evenly spread. */
const spread = <T>(these: readonly T[], max: number): readonly T[] => {
  const share = (upTo: number): number => Math.floor((upTo * max) / these.length);
  return these.length <= max ? these : these.filter((_, i) => share(i + 1) > share(i));
};

const count = (number: number, what: string): readonly string[] => (number === 0 ? [] : [countOf(number, what)]);
