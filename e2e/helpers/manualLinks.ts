/** Follows every link of a server's manual. */
import { expect } from "@playwright/test";
import { RECOVERY_PAGE } from "@/extras/headless/cli/validator/founded";
import { parseManual } from "@/extras/manual/manual";
import { releasedManual } from "@/lib/cli/build/releasedManual";
import { ROOT } from "@/lib/cli/tools";

/** The server has every page of this checkout's manual, and each link, anchor and image on them resolves. */
export async function expectWholeManual(origin: string): Promise<void> {
  const { pages } = parseManual(releasedManual(ROOT));
  const links = new Set([...pages.keys(), RECOVERY_PAGE]);
  const bodies = new Map<string, string>();
  const dead: string[] = [];
  for (const link of links) {
    const [path = "", anchor] = link.split("#");
    if (!bodies.has(path)) {
      const response = await fetch(origin + path);
      const body = await response.text();
      bodies.set(path, body);
      if (!response.ok) dead.push(`${path}: ${response.status}`);
      for (const [, target = ""] of pages.has(path)
        ? body.matchAll(/<(?:a|img)\b[^>]* (?:href|src)="(?!https?:)([^"]*)"/g)
        : []) {
        const { pathname, hash } = new URL(target, origin + path);
        links.add(pathname + decodeURIComponent(hash));
      }
    }
    if (anchor !== undefined && !bodies.get(path)?.includes(` id="${anchor}"`)) dead.push(link);
  }
  expect(dead).toEqual([]);
  expect([...links]).toContain("/shots/start-light.webp");
}
