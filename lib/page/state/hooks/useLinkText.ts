"use client";
/** The words for how a page reaches each seat. The reader of a recording is not the validator that made it. */

import { useTab } from "@/lib/page/state/useTab";
import { LINK_TEXTS } from "@/lib/trace/selectors/seatSummary";

const RECORDED: typeof LINK_TEXTS = { ...LINK_TEXTS, self: "recorder" };

export const useLinkText = (): typeof LINK_TEXTS => (useTab().replay === undefined ? LINK_TEXTS : RECORDED);
