/** Turns docstrings into reference entries: one for each function, and a table of fields for each type. */
import { code, oneLine, paragraphs, table } from "./markdown";
import type { Declared } from "./types";

/** @param prefix what precedes the function's name in the heading, e.g. `faults.` */
export function callEntry({ name, source, description, tags }: Declared, prefix = ""): string {
  const tagged = (tag: string): readonly string[] => tags.filter(({ name }) => name === tag).map(({ text }) => text);
  const list = (title: string, items: readonly string[]): string =>
    items.length === 0 ? "" : `**${title}**\n\n${items.map((item) => `- ${oneLine(item)}`).join("\n")}`;
  // An exported constant is declared as `name: (parameters) => Result = value`. A function shows its first overload, or else has a body.
  const signature = source
    .replace(/^(\w+): (\(.*\)) => (.*) = .*/, "$1$2: $3")
    .replace(/^export async function (.*?>) \{ .*/, "$1")
    .replace(/^export function /, "");
  return paragraphs([
    `### ${prefix}${name}`,
    code(`${prefix}${signature}`),
    description,
    ...tagged("example").map((example) => `\`\`\`js\n${example.trim()}\n\`\`\``),
    list(
      "Parameters",
      tagged("param").map((text) => text.replace(/^\w+/, "`$&`:")),
    ),
    ...tagged("returns").map((text) => `**Returns**\n\n${text}`),
    list("Throws", tagged("throws")),
  ]);
}

export function typeEntry({ name, description, members }: Declared): string {
  const rows = members.map(({ source, description: meaning }) => {
    const [, field = "", type = ""] = /^(?:override )?(\w+\??):? ?(.*)/.exec(source) ?? [];
    return [code(field), code(type), meaning];
  });
  const described = rows.filter(([, , meaning]) => meaning !== "");
  return paragraphs([`### ${name}`, description, table(["Field", "Type", "Description"], described)]);
}
