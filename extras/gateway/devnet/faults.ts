/** The faults of a devnet as its clients meet them, and how a request or the option `--faults` names them. */
import type { Parties } from "@/extras/ethereum/development/holds";
import { invalidParams } from "@/extras/ethereum/rpc/errors";
import { invalid, isRecord, parseAddress } from "@/extras/ethereum/rpc/params";
import type { Result } from "@/lib/base/result";

const OUTAGES = ["refuse", "hang", "lose-response", 429, 503] as const;
export type Outage = (typeof OUTAGES)[number];

export interface Faults {
  readonly stall?: true;
  /** In milliseconds. */
  readonly lag?: number;
  readonly censor?: Parties;
  readonly outage?: Outage;
}

/** Faults that replace those of their kinds, or the end of all faults. */
export type Change = Faults | "heal";

/** What the devnet tells its gateway. */
export interface Condition {
  readonly faults: Faults;
  /** False while too many validators are paused, or cut off from each other or from the gateway. */
  readonly hasQuorum: boolean;
  /**
   * The addresses that every validator censors. The validators keep the order of a gateway's transactions (P19), so one
   * that names such an address must stay in the pool, or it would block all later ones.
   */
  readonly named: readonly string[];
  /** An outage spares a URL that ends with this query, which only the devnet itself knows. */
  readonly sparedQuery: string;
}

/** The gateway's environment variable with the {@link Condition} at its start, as JSON. */
export const CONDITION_VARIABLE = "ROUNDTABLE_DEVNET_CONDITION";

const LAG_MS_MAX = 3_600_000;

/** @throws RpcError */
export function parseFaults(given: unknown): Faults {
  if (!isRecord(given)) throw invalid("faults", "an object");
  return Object.assign({}, ...Object.entries(given).map(([kind, value]) => parseFault(kind, value)));
}

function parseFault(kind: string, value: unknown): Faults {
  switch (kind) {
    case "stall":
      if (value !== true) throw invalid("stall", "true");
      return { stall: true };
    case "lag": {
      const lag = numeric(value);
      if (typeof lag === "number" && Number.isInteger(lag) && lag >= 0 && lag <= LAG_MS_MAX) return { lag };
      throw invalid("lag", `a whole number of milliseconds from 0 to ${LAG_MS_MAX}`);
    }
    case "censor":
      return { censor: parseParties(value) };
    case "outage": {
      const outage = OUTAGES.find((each) => each === numeric(value));
      if (outage !== undefined) return { outage };
      throw invalid("outage", `one of ${OUTAGES.map((each) => JSON.stringify(each)).join(", ")}`);
    }
    default:
      throw invalidParams(`got the fault ${kind}, want stall, lag, censor or outage`);
  }
}

/** Clients send a JSON number, a quantity, or decimal digits. */
const numeric = (value: unknown): unknown =>
  typeof value === "string" && /^(\d+|0x[\da-f]+)$/i.test(value) ? Number(value) : value;

function parseParties(value: unknown): Parties {
  const entries = isRecord(value) ? Object.entries(value) : [];
  if (entries.length === 0 || entries.some(([name]) => name !== "from" && name !== "to"))
    throw invalid("censor", '{ "from": address } or { "to": address }');
  return Object.fromEntries(entries.map(([name, address]) => [name, parseAddress(address, name)]));
}

/** What a devnet offers the web server's side of its gateway. */
export interface FaultControl {
  condition(): Condition;
  /** Resolves to all faults when the change is in force. A change that fails leaves no new fault. */
  change(change: Change): Promise<Result<Faults, string>>;
}
