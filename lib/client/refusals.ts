/** Constructors for the SDK's most common errors. */
import { RoundtableError } from "./error";

export const notProven = (detail: string): RoundtableError => new RoundtableError("not-proven", detail);
export const malformed = (detail: string): RoundtableError => new RoundtableError("malformed", detail);
export const stale = (detail: string): RoundtableError => new RoundtableError("stale", detail, true);
export const unverifiable = (detail: string): RoundtableError => new RoundtableError("unverifiable", detail);
export const noEthereum = (): RoundtableError => new RoundtableError("no-ethereum", "this table has no Ethereum chain");
