/** The rules of the auction. Every tab runs them on the same moves, in the same order. */

/** The auction closes this long after the best bid. */
export const OPEN_MS = 30_000;

export const initial = { bids: [], closesAtMs: null, isClosed: false };

/** A move is `{ bid }` or `"close"`. The time is that of the move's block, so all tabs agree on which bid was too late. */
export function apply(state, { author, move, id, timestampMs }) {
  const isOver = state.closesAtMs !== null && timestampMs >= state.closesAtMs;
  if (move === "close") return isOver ? { ...state, isClosed: true } : state;
  if (isOver) throw new Error("The auction has closed.");
  if (!Number.isSafeInteger(move.bid)) throw new Error("That is no valid amount.");
  const best = state.bids[0]?.amount ?? 0;
  if (move.bid <= best) throw new Error(`€${move.bid} did not beat €${best}.`);
  const bid = { id, amount: move.bid, seat: author.seat, name: author.name };
  return { ...state, bids: [bid, ...state.bids], closesAtMs: timestampMs + OPEN_MS };
}
