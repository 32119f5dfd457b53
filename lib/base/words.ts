/** Words that sentences of several parts need: numbers with what they count, names with their seats. */

/** "1 block", "3 blocks"; with its verb where that bends too. @param many if it is not `one` with an s */
export const countOf = (count: number, one: string, many = `${one}s`): string => `${count} ${count === 1 ? one : many}`;

/** "Ada (seat 2)"; a name that tells the seat already stays as it is. */
export function withSeat(name: string, seat: number): string {
  const words = `seat ${seat}`;
  return name === words || name.endsWith(`(${words})`) ? name : `${name} (${words})`;
}

const ORDINALS = new Intl.PluralRules("en", { type: "ordinal" });
const ENDINGS: Readonly<Record<string, string>> = { one: "st", two: "nd", few: "rd" };

export const ordinal = (count: number): string => `${count}${ENDINGS[ORDINALS.select(count)] ?? "th"}`;
