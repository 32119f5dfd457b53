/**
 * Links to a table. After the table has started, a link contains the network id, so that the server cannot substitute another table
 * (P25). Once the validator set has changed, it also contains a recent block, so that former validators cannot
 * substitute another chain (P34).
 */
import { countOf } from "@/lib/base/format";
import { isPlace } from "@/lib/page/state/chain/tableAddress";
import type { PageState } from "@/lib/page/state/pageSession";
import { identityText, readIdentity } from "@/lib/protocol/chain/checkpoint";
import type { View } from "@/lib/trace/view";

export type Invitation = "sit" | "watch" | "another";

/** @param identity the table's identity, from {@link identityOf} */
export function inviteUrl(origin: string, code: string, identity: string | null, as: Invitation = "sit"): string {
  const query = as === "watch" ? "?watch" : as === "another" ? "?new" : "";
  return `${origin}/r/${code}${query}${identity === null ? "" : `#${identity}`}`;
}

/**
 * In genesis version 3 the checkpoint is the newest validator set change, because validators never prune that block. A link
 * never names an older block than the tab's own link did, which matters while the tab catches up. Null in the lobby.
 */
export function identityOf({ networkId, checkpoint: given, view }: Linked): string | null {
  const { seatedFrom, tip } = view;
  const own = view.checkpoint ?? (seatedFrom > 1 ? { height: tip.height, blockId: tip.id } : null);
  const checkpoint = (given?.height ?? 0) > (own?.height ?? 0) ? given : own;
  return networkId === null ? null : identityText({ networkId, checkpoint });
}

type Linked = Pick<PageState, "networkId" | "checkpoint"> & {
  readonly view: Pick<View, "seatedFrom" | "tip" | "checkpoint">;
};

/**
 * Parses the query: `?watch` never takes a seat, and `?new` takes a new one. Trailing punctuation from a sentence
 * around the link is ignored.
 */
export function askedFor(search: string): { readonly watch: boolean; readonly another: boolean } {
  const words = Array.from(new URLSearchParams(search).keys(), (word) => word.toLowerCase().replace(/[^a-z]/g, ""));
  return { watch: words.includes("watch"), another: words.includes("new") };
}

/**
 * The role that a page's URL requests. The URL of a block or a transaction does not take a seat, but a tab that already
 * has a seat keeps it when it reloads there.
 */
export function askedBy(
  { pathname, search }: Pick<Location, "pathname" | "search">,
  hasSeat: boolean,
): ReturnType<typeof askedFor> {
  const asked = askedFor(search);
  return isPlace(pathname) && !hasSeat ? { watch: true, another: false } : asked;
}

const IDENTITY_DIGITS = 64;

/** What is wrong with the network id in a link, as {@link identityIn} reads it; undefined if it is valid or absent. */
export function validateIdentity(identity: string): string | undefined {
  if (identity === "" || readIdentity(identity) !== null) return undefined;
  const isCut = /^[0-9a-f]+$/i.test(identity);
  return `got ${isCut ? countOf(identity.length, "digit") : `“${identity.slice(0, 80)}”`}, want ${IDENTITY_DIGITS} digits from 0 to f`;
}
