/** The HTML that shows a sandbox's compact form on another site. */
import type { Settings } from "@/lib/port/sandbox";
import { formatSettings } from "@/lib/port/sandboxLink";

export interface Embedded {
  readonly settings: Settings;
  readonly scenario: string | null;
  readonly theme: "system" | "light" | "dark";
}

/** @param page the sandbox's address, without a query */
export function embedCode(page: string, { settings, scenario, theme }: Embedded): string {
  const query = formatSettings(settings);
  if (scenario !== null) query.set("run", scenario);
  if (theme !== "system") query.set("theme", theme);
  query.set("compact", "1");
  const src = `${page}?${query}`.replaceAll("&", "&amp;").replaceAll('"', "&quot;");
  return `<iframe src="${src}" title="Roundtable sandbox" width="640" height="400" style="border: 0; max-width: 100%" loading="lazy"></iframe>`;
}
