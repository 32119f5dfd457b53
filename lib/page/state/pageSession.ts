/** What the dashboard adds to a validator's session: further state, and messages between the pages at a table. */
import type { StoreApi } from "zustand/vanilla";
import type { PageMessages } from "@/lib/network/links/pageMessages";
import type { SharedViews } from "@/lib/network/links/sharedViews";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { Session } from "@/lib/validator/session/session";
import type { TabState } from "@/lib/validator/session/state";

export interface PageFields {
  /** True if this page was loaded because the browser had discarded its tab. */
  readonly wasDiscarded: boolean;
  /** The start of the signing key that the address named, if this browser does not have that key. */
  readonly missingKeyStart?: string;
  readonly closed: readonly ClosedSeat[];
  /** Practice validators that run in this page. */
  readonly practice: number;
  /** Those of them that have returned with the page, and have not joined the room yet. */
  readonly returning: number;
  /** True while the server may still list a validator whose tab has closed without a goodbye. */
  readonly hasFreshLoss: boolean;
  /** True for a while after the server responds again, because the other tabs have yet to notice that. */
  readonly isServerJustBack: boolean;
  /** A validator's offer of a new table, with the validator's name and the table's room code. */
  readonly offer: { readonly by: string; readonly code: string; readonly issuedAtMs: number } | null;
}

/** A validator whose keys are in this browser, and whose tab is closed. */
export interface ClosedSeat {
  readonly seat: number;
  readonly signingKey: PublicKey;
  /** The query of the address that reopens its tab. Practice validators share the query of their page. */
  readonly query: string;
}

export const PAGE_FIELDS: PageFields = {
  wasDiscarded: false,
  closed: [],
  practice: 0,
  returning: 0,
  hasFreshLoss: false,
  isServerJustBack: false,
  offer: null,
};

export type PageState = TabState & PageFields;
export type PageStore = StoreApi<PageState>;

export interface PageSession extends Session {
  readonly store: PageStore;
  /** What people at this table display; null until the tab has joined and after it has left. Absent without others. */
  readonly sharedViews?: () => SharedViews | null;
  /** Asks other pages to show what has arrived there, and answers them (history/looks.ts). As `sharedViews`. */
  readonly looks?: () => PageMessages | null;
  /** Exchanges the heads of Ethereum chains with other pages (extras/ethereum/page/peerRoots.ts). As `sharedViews`. */
  readonly roots?: () => PageMessages | null;
}
