/** What a page in Markdown names: its links, its headings as anchors, and what stands in code. */
import { lexer, type MarkedToken, walkTokens } from "marked";
import { pageOf } from "@/extras/manual/manual";

/** Every token of a page in order, nested tokens too. */
function tokensIn(page: string): readonly MarkedToken[] {
  const tokens: MarkedToken[] = [];
  void walkTokens(lexer(page), (token) => void tokens.push(token as MarkedToken));
  return tokens;
}

/** Each span of code, and each line of each block. */
export const codeIn = (page: string): readonly string[] =>
  tokensIn(page).flatMap((token) => {
    if (token.type === "code") return token.text.replaceAll("\\\n", " ").split("\n");
    return token.type === "codespan" ? [token.text.replace(/\s+/g, " ").trim()] : [];
  });

/** The text of each block of code in one of these languages, with its last line break. */
export const blocksIn = (page: string, ...languages: readonly string[]): readonly string[] =>
  tokensIn(page).flatMap((token) =>
    token.type === "code" && languages.includes(token.lang?.split(" ")[0]?.toLowerCase() ?? "")
      ? [`${token.text}\n`]
      : [],
  );

/** Targets within the project, as written. */
export const linksIn = (page: string): readonly string[] =>
  tokensIn(page)
    .flatMap((token) => {
      if (token.type === "html") return token.text.match(/(?<=\b(?:src|srcset|href)=")[^"\s]+/g) ?? [];
      return token.type === "link" || token.type === "image" ? [token.href] : [];
    })
    .filter((target) => !/^[a-z]+:/.test(target));

/** The anchors that the manual and GitHub give to headings. */
export const headingsIn = (page: string): ReadonlySet<string> =>
  new Set(Array.from(pageOf("", "", lexer(page)).headings.values(), ({ anchor }) => anchor));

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
