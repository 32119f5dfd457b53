/**
 * Long polling of `GET /api/events`, for tunnels that pass a response on only when it has ended. A client whose stream
 * stays silent adds `poll` to the query. The server then ends the response after its first events, and the client asks for
 * the events after the last ID.
 *
 * The server or the client may only have been slow. After the first poll that ends with a ping, when a delay matters least,
 * the client therefore tries the stream once more.
 */

/**
 * `first`: the response starts with `hello`, and ends at once. `next`: the response waits for an event or a ping, and has a
 * `hello` only if the server cannot continue after the client's last event.
 */
export type Poll = "first" | "next";

export const pollOf = (url: string): Poll | null => (/[?&]poll=(first|next)(?:&|$)/.exec(url)?.[1] as Poll) ?? null;

/** A stream starts with `hello`. If that takes longer, a proxy probably holds the response back. */
export const HELD_BACK_MS = 3_000;
/** Minimum time between the starts of two polls. Events wait on the server meanwhile, so a burst takes few requests. */
export const POLLS_APART_MS = 250;
/**
 * Replaces {@link POLLS_APART_MS} after a `next` poll that got a `hello`. Behind a load balancer, each poll may reach
 * another server, which responds at once with snapshots.
 */
export const GREETED_POLLS_APART_MS = 1_000;
