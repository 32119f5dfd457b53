/** What the Ethereum view says about state certificates (E17), snapshots (E18) and seats whose state differs (E19). */
import { countOf, formatMib, withSeat } from "@/lib/base/format";
import { formatList } from "@/lib/trace/selectors/rounds";
import { formatCount, formatWhole } from "./etherText";
import type { RootSummary } from "./rootText";

export interface Signers extends Readonly<Record<"n" | "f" | "q", number>> {
  readonly validators: readonly Readonly<Record<"name" | "signingKey", string>>[];
}

export const certifiedSummary = ({ certified }: { readonly certified: { blockNumber: number } | null }): RootSummary =>
  certified === null
    ? { verdict: "comparing", text: "not certified yet" }
    : { verdict: "equal", text: `certified up to block ${certified.blockNumber}` };

/** What a certificate of this table is worth. */
export function describeQuorum({ n, f, q }: Signers): string {
  if (n === 1) return "The only seat signs alone, so no fault is tolerated. Four seats tolerate one.";
  if (f > 0) return `${q} of ${countOf(n, "seat")} must sign the same state. ${f} may be offline or wrong.`;
  return "Every seat must sign the same state. With fewer than four seats, no fault is tolerated.";
}

/** Null if no current seat has one of these keys. */
export function describeDiffering({ n, q, validators }: Signers, keys: readonly string[]) {
  const names = validators.flatMap(({ name, signingKey }, seat) =>
    keys.includes(signingKey) ? withSeat(name, seat) : [],
  );
  if (names.length === 0) return null;
  return {
    fact: `${formatList(names)} ${names.length === 1 ? "has" : "have"} signed another state than this tab has.`,
    meaning:
      n - names.length >= q
        ? "All nodes execute the same blocks, so one side is faulty or dishonest. The other seats can still certify the state."
        : "Too few seats are left to certify this tab's state. Do not rely on balances after the certified block.",
  };
}

/** The total is unknown until the end, because each piece names further pieces. */
export const describeSnapshot = (
  it: Readonly<Record<"blockNumber" | "pieces" | "bytes" | "missing", number>>,
): string =>
  `Loading the certified state of block ${it.blockNumber} from peers: ${formatCount(it.pieces, "piece")} checked (${formatMib(it.bytes)}), at least ${formatWhole(it.missing)} to go.`;
