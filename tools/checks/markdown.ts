/** What a page in Markdown names: its links, its headings as anchors, and what stands in code. */

const BLOCK = /^```.*\n([\s\S]*?)^```/gm;

/** Each span of code, and each line of each block. */
export const codeIn = (page: string): readonly string[] => [
  ...Array.from(page.matchAll(BLOCK), ([, block = ""]) => block.replaceAll("\\\n", " ").split("\n")).flat(),
  ...Array.from(page.replace(BLOCK, "").matchAll(/(`+)(.+?)\1/gs), ([, , span = ""]) =>
    span.replace(/\s+/g, " ").trim(),
  ),
];

/** The text of each block of code in one of these languages, indented blocks too. */
export const blocksIn = (page: string, ...languages: readonly string[]): readonly string[] =>
  Array.from(page.matchAll(/^ *```(\w*).*\n([\s\S]*?)^ *```/gm)).flatMap(([, language = "", code = ""]) =>
    languages.includes(language.toLowerCase()) ? [code] : [],
  );

/** Targets within the project, as written. */
export function linksIn(page: string): readonly string[] {
  const text = page.replace(BLOCK, "");
  const targets = [...text.matchAll(/\]\(([^)\s]+)[^)]*\)/g), ...text.matchAll(/\b(?:src|srcset|href)="([^"\s]+)/g)];
  return targets.map(([, target = ""]) => target).filter((target) => !/^[a-z]+:/.test(target));
}

/** The anchors that GitHub gives to headings: small letters, no punctuation, a number behind what comes again. */
export function headingsIn(page: string): ReadonlySet<string> {
  const anchors = new Set<string>();
  for (const [, heading = ""] of page.replace(BLOCK, "").matchAll(/^#+ +(.+?) *$/gm)) {
    const words = heading.replace(/\]\([^)]*\)/g, "").toLowerCase();
    const anchor = words.replace(/[^\p{L}\p{N}\p{M}_ -]/gu, "").replaceAll(" ", "-");
    let unique = anchor;
    for (let i = 1; anchors.has(unique); i++) unique = `${anchor}-${i}`;
    anchors.add(unique);
  }
  return anchors;
}

/** The text below a heading of the second level, up to the next one. Empty if the page lacks the heading. */
export const sectionOf = (page: string, heading: string): string =>
  page.split(`\n## ${heading}\n`)[1]?.split("\n## ")[0] ?? "";

/** The first cell of each row of each table, including the header and the line below it. */
export const firstCellsIn = (page: string): readonly string[] => page.match(/(?<=^\| )[^|]+/gm) ?? [];

export interface NamedCommand {
  readonly program: "npm" | "roundtable";
  /** Empty for `roundtable --version`. */
  readonly name: string;
  readonly args: string;
}

/** Variables that are set for one command. */
const ASSIGNED = /^(?:[A-Z_]+=(?:'[^']*'|"[^"]*"|\S+) +)*/;
const NPM = /^npm (?:run +([\w:-]+)|(start|test)\b)(.*)/;
const PACKAGED = /^(?:npx +(?:--yes +)?)?roundtable(?= |$) *((?:[a-z][a-z-]*)?)(.*)/;

/** Our own commands in a line of code: `npm run NAME …`, `npm start`, `npm test`, `roundtable NAME …`. */
export function commandsIn(line: string): readonly NamedCommand[] {
  return line.split(/&&|\|\|| # /).flatMap((part): readonly NamedCommand[] => {
    const typed = part.trim().replace(ASSIGNED, "");
    const [, script, short = "", args = ""] = NPM.exec(typed) ?? [];
    if (script !== undefined || short !== "") return [{ program: "npm", name: script ?? short, args }];
    const [, name, rest = ""] = PACKAGED.exec(typed) ?? [];
    return name === undefined ? [] : [{ program: "roundtable", name, args: rest }];
  });
}
