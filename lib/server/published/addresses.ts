/** Where the server shows each file of the manual, and where a link between two files leads. */
import { posix } from "node:path";

export const HOME = "/docs";

/** The anchor that a forge gives to a heading. */
export const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\p{M}_ -]/gu, "")
    .replaceAll(" ", "-");

/** A README is the page of its folder. A file that is not Markdown, such as an example's program, is a section of that page. */
export function placeOf(path: string): { readonly address: string; readonly section: string | undefined } {
  const [, page = path, section] = /^([^/]+\/[^/]+)\/(.+)(?<!\.md)$/.exec(path) ?? [];
  const name = page.replace(/(\/README)?\.md$|\/$/, "").replace(/^docs\b/, "");
  return { address: posix.join(HOME, name.toLowerCase()), section };
}

export type Target = { readonly href: string } | { readonly sourcePath: string };

/** The package has no sources, so a link to one yields only its path. @param from the path of the file with the link */
export function targetOf(link: string, from: string): Target {
  if (/^(#|[a-z]+:)/.test(link)) return { href: link };
  const [relative = "", written] = link.split("#");
  const path = posix.join(posix.dirname(from), relative);
  if (path.startsWith("public/")) return { href: path.slice("public".length) };
  if (!/^(docs\b|examples\/(?!compose|systemd).|\w+\.md$)/.test(path)) return { sourcePath: path };
  const { address, section } = placeOf(path);
  const anchor = section === undefined ? written : anchorOf(section);
  return { href: anchor === undefined ? address : `${address}#${anchor}` };
}
