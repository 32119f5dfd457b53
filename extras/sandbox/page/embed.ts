/** The HTML that shows a sandbox's compact form on another site. */
import type { Settings } from "@/lib/validator/port/sandbox";
import { formatSettings } from "@/lib/validator/port/sandboxLink";

export interface Embedded {
  readonly settings: Settings;
  readonly scenario: string | null;
  readonly theme: "system" | "light" | "dark";
}

/**
 * Below 576 px the compact form has one column, and needs 720 px of height. The width is the wrapper's and not the
 * window's, because a deck scales its slides.
 */
const HEIGHT_MIN = "clamp(0px, (576px - 100cqw) * 999, 720px)";

/** @param page the sandbox's address, without a query */
export function embedCode(page: string, { settings, scenario, theme }: Embedded): string {
  const query = formatSettings(settings);
  if (scenario !== null) query.set("run", scenario);
  if (theme !== "system") query.set("theme", theme);
  query.set("compact", "1");
  const src = `${page}?${query}`.replaceAll("&", "&amp;").replaceAll('"', "&quot;");
  return `<div style="container-type: inline-size; width: 640px; max-width: 100%"><iframe src="${src}" title="Roundtable sandbox" width="100%" height="400" style="border: 0; min-height: ${HEIGHT_MIN}" loading="lazy"></iframe></div>`;
}
