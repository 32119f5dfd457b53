"use client";
/** The words for how a page reaches each seat. The reader of a recording is not the validator that made it. */

import { useTab } from "@/lib/page/state/useTab";
import { LINK_WORDS } from "@/lib/trace/selectors/seatSummary";

const RECORDED: typeof LINK_WORDS = { ...LINK_WORDS, self: "recorder" };

export const useLinkWords = (): typeof LINK_WORDS => (useTab().replay === undefined ? LINK_WORDS : RECORDED);
