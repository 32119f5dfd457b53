/**
 * The messages that two pages exchange when one asks for the other seat's view. The response links to a moment
 * (moment.ts): the events that seat received, encrypted and stored on the server. The key is passed from page to page.
 */

/** Identifies a round. Two pages use it to refer to the same point in time. */
export interface RoundPlace {
  readonly height: number;
  readonly round: number;
}

export type Look =
  /** Requests the events up to the end of `round`, or up to now if it is null. */
  | { readonly type: "ask"; readonly round: RoundPlace | null }
  /** The link to the moment, without the origin. */
  | { readonly type: "shown"; readonly path: string }
  | { readonly type: "refused"; readonly why: Refusal };

const REFUSALS = ["unwilling", "unable"] as const;
export type Refusal = (typeof REFUSALS)[number];

export const REFUSED_TEXTS: Readonly<Record<Refusal, string>> = {
  unwilling: "The request was declined.",
  unable: "The view could not be uploaded: the server is unreachable or out of space.",
};

export function formatLook(look: Look): string {
  switch (look.type) {
    case "ask":
      return `ask=${look.round === null ? "" : `${look.round.height}.${look.round.round}`}`;
    case "shown":
      return `shown=${look.path.replace(/^\/m\//, "").replace("#", ".")}`;
    case "refused":
      return `refused=${look.why}`;
  }
}

/** Null if the text is not a valid message. The other page may run a different version. */
export function parseLook(text: string): Look | null {
  const [, type, value = ""] = /^(ask|shown|refused)=(.*)$/.exec(text) ?? [];
  if (type === "ask") {
    const [, height, round] = /^(\d{1,15})\.(\d{1,10})$/.exec(value) ?? [];
    if (height === undefined) return value === "" ? { type, round: null } : null;
    return { type, round: { height: Number(height), round: Number(round) } };
  }
  if (type === "shown") {
    const [, id, key] = /^([0-9a-z]{16})\.([0-9a-f]{32})$/.exec(value) ?? [];
    return id === undefined ? null : { type, path: `/m/${id}#${key}` };
  }
  const why = REFUSALS.find((it) => it === value);
  return type === "refused" && why !== undefined ? { type, why } : null;
}
