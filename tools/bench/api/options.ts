/** Parses the list options that `bench beside` and `bench api` share. */
import { err, ok, type Result } from "@/lib/base/result";

export function parseRates(text: string): Result<readonly number[], string> {
  const rates = text.split(",").map(Number);
  return rates.every((rate) => Number.isInteger(rate) && rate > 0)
    ? ok(rates)
    : err(`Invalid --rates ${text}: expected positive integers, such as 50,500.`);
}

/** Returns the names that the comma-separated `text` selects, in the order of `known`. */
export function parseNames<N extends string>(
  option: string,
  text: string,
  known: readonly N[],
): Result<readonly N[], string> {
  const given = text.split(",");
  const names = known.filter((name) => given.includes(name));
  return names.length === new Set(given).size
    ? ok(names)
    : err(`Invalid --${option} ${text}: expected one or more of ${known.join(",")}.`);
}
