/** What a test can do with a validator, whether it runs in a tab or in a devnet. */
import type { ActiveFault, Fault } from "@/lib/trace/fault";
import type { TxStatus } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";

export interface Validator {
  readonly name: string;
  /** Resolves when this validator has stored the transaction. Equal texts are the same transaction. */
  submit(text: string): Promise<{ readonly id: string; readonly duplicate: boolean }>;
  /** The validator stops reading and voting. Its links stay open, so the others see silence. */
  pause(): Promise<void>;
  /** Ends a pause. The validator then catches up. */
  resume(): Promise<void>;
  /** Delays everything that this validator sends, by 1 to 30,000 ms. */
  delay(delayMs: number): Promise<ActiveFault>;
  /** Injects a fault, such as `{ type: "loss", percent: 20 }`. A fault ends by itself after five minutes. */
  inject(fault: Fault): Promise<ActiveFault>;
  /** Resumes this validator, and ends its faults. */
  heal(): Promise<void>;
  /** The state of a transaction at this validator, such as `pooled` or `final`. */
  transaction(id: string): Promise<TxStatus>;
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

/** Cuts every link between two groups. Observers, such as a gateway, stay with the first group. */
export async function partition(...groups: readonly (readonly Validator[])[]): Promise<void> {
  const members = groups.flat();
  if (groups.length < 2 || groups.some(({ length }) => length === 0) || new Set(members).size < members.length)
    throw new TypeError("A partition needs two or more groups, none of them empty, and no validator in two groups.");
  const views = new Map(await Promise.all(members.map(async (member) => [member, await member.view()] as const)));
  const n = [...views.values()][0]?.table?.n ?? 0;
  if (members.length !== n || [...views.values()].some(({ seat }) => seat === null))
    throw new TypeError(`A partition needs each of the table's ${n} validators in a group, and no observer.`);
  const cuts = groups.flatMap((group, at) => {
    const seats = members.flatMap((other) => (group.includes(other) ? [] : (views.get(other)?.seat ?? [])));
    return group.map((member) => member.inject({ type: "cut", seats, observers: at > 0 }));
  });
  await Promise.all(cuts);
}
