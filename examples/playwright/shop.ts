/** The shop's rules. They use no clock, no randomness and no I/O, so every backend derives the same state from the log. */

export type Shop = {
  /** The name of each seat's holder, or null for a free seat. */
  readonly seats: Readonly<Record<string, string | null>>;
  /** The number of tickets sold so far, including those that were cancelled later. */
  readonly sales: number;
};

interface Command {
  readonly type: "buy" | "cancel";
  readonly seat: string;
  readonly name: string;
}

const NAME_LENGTH_MAX = 40;

export const EMPTY_SHOP: Shop = {
  seats: Object.fromEntries(Array.from({ length: 12 }, (_, at) => [`seat ${at + 1}`, null])),
  sales: 0,
};

export const buy = (seat: string, name: string): string => JSON.stringify({ type: "buy", seat, name });
export const cancel = (seat: string, name: string): string => JSON.stringify({ type: "cancel", seat, name });

/** Anyone can submit any bytes to a namespace, so an invalid payload changes nothing and never throws. */
export function apply(shop: Shop, payload: Uint8Array): Shop {
  const command = parseCommand(payload);
  if (command === null) return shop;
  const { type, seat, name } = command;
  if (type === "buy" && shop.seats[seat] === null)
    return { seats: { ...shop.seats, [seat]: name }, sales: shop.sales + 1 };
  if (type === "cancel" && shop.seats[seat] === name) return { ...shop, seats: { ...shop.seats, [seat]: null } };
  return shop;
}

export function parseCommand(payload: Uint8Array): Command | null {
  try {
    const { type, seat, name } = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(payload));
    const isSeat = typeof seat === "string" && Object.hasOwn(EMPTY_SHOP.seats, seat);
    const isName = typeof name === "string" && name.length > 0 && name.length <= NAME_LENGTH_MAX;
    return (type === "buy" || type === "cancel") && isSeat && isName ? { type, seat, name } : null;
  } catch {
    return null;
  }
}
