/** Words that sentences of several parts need: numbers with what they count, names with their seats. */

/** "1 block", "3 blocks"; with its verb where that bends too. @param many if it is not `one` with an s */
export const countOf = (count: number, one: string, many = `${one}s`): string => `${count} ${count === 1 ? one : many}`;

/** "Ada (seat 2)"; a name that tells the seat already stays as it is. */
export function withSeat(name: string, seat: number): string {
  const words = `seat ${seat}`;
  return name === words || name.endsWith(`(${words})`) ? name : `${name} (${words})`;
}

/** "3 B", "60 kB", "4.2 MB". */
export function formatBytes(bytes: number): string {
  if (bytes < 1e6) return bytes < 1e3 ? `${bytes} B` : `${Math.round(bytes / 1e3)} kB`;
  return bytes < 1e9 ? `${(bytes / 1e6).toFixed(1)} MB` : `${(bytes / 1e9).toFixed(1)} GB`;
}

/** "0.5 MiB", for amounts whose limit is set in that unit. */
export const formatMib = (bytes: number): string => `${Number((bytes / 2 ** 20).toFixed(1))} MiB`;

const ORDINALS = new Intl.PluralRules("en", { type: "ordinal" });
const ENDINGS: Readonly<Record<string, string>> = { one: "st", two: "nd", few: "rd" };

export const ordinal = (count: number): string => `${count}${ENDINGS[ORDINALS.select(count)] ?? "th"}`;
