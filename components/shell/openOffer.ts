/** Apart from offers.ts, so that a sandbox need not load the signaling schemas. */
import type { PageState } from "@/lib/page/state/pageSession";

/** A table that finalizes blocks this long after an offer has gone on without it. */
const OUTLIVED_MS = 10 * 60_000;

/** The offer that the page shows. */
export const openOffer = ({ offer, view }: Pick<PageState, "offer" | "view">): PageState["offer"] =>
  offer !== null && (view.blocks.at(-1)?.timestampMs ?? 0) <= offer.issuedAtMs + OUTLIVED_MS ? offer : null;
