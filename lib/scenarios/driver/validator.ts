/** What a test can do with a validator, whether it runs in a tab or in a devnet. */
import { toHex } from "@/lib/base/bytes";
import type { ActiveFault, Fault } from "@/lib/trace/fault";
import type { RecentTransactions } from "@/lib/trace/recent";
import type { TxStatus } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { parseNamespace, parsePayload, parseSalt } from "@/lib/validator/session/arguments";
import type { Round } from "./rounds";

export interface Validator {
  readonly name: string;
  /**
   * Takes the arguments of the SDK's `submit`: a text or bytes, a namespace (default: 0), and a salt of up to 16 bytes. The same
   * payload, namespace and salt are the same transaction. Resolves when this validator has stored it. A paused validator refuses.
   */
  submit(
    payload: string | Uint8Array,
    namespace?: number,
    salt?: Uint8Array,
  ): Promise<{ readonly id: string; readonly duplicate: boolean }>;
  /** The validator stops reading and voting. Its links stay open, so the others see silence. */
  pause(): Promise<void>;
  /** Ends a pause. The validator then catches up. */
  resume(): Promise<void>;
  /** Delays everything that this validator sends, by 1 to 30,000 ms. */
  delay(delayMs: number): Promise<ActiveFault>;
  /** Injects a fault, such as `{ type: "loss", percent: 20 }`. A devnet's validator also accepts [a lie](devnet.md#lies). */
  inject(fault: Fault): Promise<ActiveFault>;
  /** Resumes this validator and ends its faults, or ends only one fault, the faults of one type, or those that a function selects. */
  heal(only?: Fault["type"] | ActiveFault | ((active: ActiveFault) => boolean)): Promise<void>;
  /** Takes the table out of idle mode for about a minute. After a minute without transactions, a table makes only one block a minute. */
  exitIdle(): Promise<void>;
  /** Waits until that height is final at this validator, and resolves to the round that has finalized it. Rejects if the validator gets no block for five deadlines, and at least 20 seconds. */
  round(height: number): Promise<Round>;
  /** The rounds that this validator has seen, oldest first: the newest 16 final ones, the newest 64 failed ones, and the current one. */
  rounds(): Promise<Round[]>;
  /** The state of a transaction at this validator, such as `pooled` or `final`. */
  transaction(id: string): Promise<TxStatus>;
  /** The transactions that wait at this validator, and its newest final ones, as [`window.roundtable`](window-roundtable.md#recenttransactions) lists them. */
  recentTransactions(): Promise<RecentTransactions>;
  /** The ID of the final block at that height; null if this validator has none. */
  blockId(height: number): Promise<string | null>;
  /** All that this validator knows of its table: rounds, recent blocks, peers and faults. */
  view(): Promise<View>;
}

/** A tuple if the count is a literal, so that destructuring needs no checks. */
export type Several<T, Count extends number, Found extends readonly T[] = []> = number extends Count
  ? T[]
  : Count extends Found["length"]
    ? Found
    : Several<T, Count, [...Found, T]>;

/** Checks the arguments of `submit`. Bytes travel to a validator as hexadecimal digits. */
export const submissionOf = (payload: unknown, namespace: unknown = 0, salt?: unknown) => ({
  payload: toHex(parsePayload(payload)),
  namespace: parseNamespace(namespace),
  salt: toHex(parseSalt(salt)),
});

/** Whether `heal(only)` ends this fault. */
export function isHealedBy(only: Parameters<Validator["heal"]>[0], active: ActiveFault): boolean {
  if (typeof only === "function") return only(active);
  if (typeof only === "object") return only.id === active.id && only.sinceMs === active.sinceMs;
  return only === undefined || only === active.fault.type;
}

/** False for a tab that has been closed. */
export const isOpen = (validator: Validator & { readonly page?: { isClosed(): boolean } }): boolean =>
  !validator.page?.isClosed();

/**
 * Replaces an earlier partition. Each validator keeps only its links within its group. Observers, such as a gateway, stay
 * with the first group.
 */
export async function partition(...groups: readonly (readonly Validator[])[]): Promise<void> {
  const members = groups.flat();
  if (groups.length < 2 || groups.some(({ length }) => length === 0) || new Set(members).size < members.length)
    throw new TypeError("A partition needs two or more groups, none of them empty, and no validator in two groups.");
  const open = members.filter(isOpen);
  const views = new Map(await Promise.all(open.map(async (member) => [member, await member.view()] as const)));
  const all = [...views.values()];
  if (all.some(({ seat, table }) => seat === null || table?.networkId !== all[0]?.table?.networkId))
    throw new TypeError("A partition needs validators of one table, and no observer.");
  const everySeat = Array.from({ length: all[0]?.table?.n ?? 0 }, (_, seat) => seat);
  const cuts = groups.flatMap((group, at) => {
    const seats = everySeat.filter((seat) => !group.some((member) => views.get(member)?.seat === seat));
    const fault = { type: "cut", seats, observers: at > 0 } as const;
    return group.filter(isOpen).map((member) => [member, fault] as const);
  });
  // The earlier cuts end only when all new ones hold, so a link that both partitions cut is never open.
  const healing = (await injectAll(cuts)).map(([member, cut]) =>
    member.heal((active) => active.fault.type === "cut" && !isHealedBy(cut, active)),
  );
  await Promise.all(healing);
}

/** If one validator refuses its fault, the faults of the others end too. */
export async function injectAll(
  faults: readonly (readonly [Validator, Fault])[],
): Promise<readonly (readonly [Validator, ActiveFault])[]> {
  const injections = faults.map(async ([validator, fault]) => [validator, await validator.inject(fault)] as const);
  const injected = (await Promise.allSettled(injections)).flatMap((it) =>
    it.status === "fulfilled" ? [it.value] : [],
  );
  if (injected.length < faults.length)
    await Promise.allSettled(injected.map(([validator, active]) => validator.heal(active)));
  return Promise.all(injections);
}

/** For a devnet's validator, tells whether the devnet has made a transaction itself. */
export const routineChecks = new WeakMap<Validator, (id: string) => Promise<boolean>>();
