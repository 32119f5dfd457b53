/** Turns the `--help` output of commands into tables of options and of environment variables. */
import { code, paragraphs, table } from "./markdown";

const ROW = /^ {2}(\S.*?) {2,}(\S.*)$/gm;

/** Operands such as FILE are in capitals too, but they appear in the usage line. */
const isVariable = (name: string, help: string): boolean =>
  /^[A-Z][A-Z0-9_]*$/.test(name) && !help.split("\n", 1)[0]?.includes(name);

/** Help texts are plain text, in which Markdown would read `<` and `*` as markup. */
const escaped = (text: string): string => text.replace(/`[^`]*`|[<*]/g, (found) => found.replace(/^[<*]/, "\\$&"));

const rowsOf = (help: string, wanted: (name: string) => boolean): readonly (readonly string[])[] =>
  Array.from(help.matchAll(ROW)).flatMap(([, name = "", meaning = ""]) =>
    wanted(name) ? [[code(name), escaped(meaning.replace(/^environment variable: /, ""))]] : [],
  );

/** The usage line, the summary, the options and the exit codes. */
export function commandEntry(help: string): string {
  const [usage = "", summary = "", ...rest] = help.split("\n");
  const options = rowsOf(help, (name) => !isVariable(name, help));
  const notes = rest.filter((line) => /^\S/.test(line) && !/environment variable|npm run gateway/i.test(line));
  return paragraphs([
    `${code(usage.replace("Usage: ", ""))}: ${summary}`,
    table(["Argument", "Description"], options),
    escaped(notes.join("\n")),
  ]);
}

/** One row for each variable. If several commands read a variable, the first command's description is used. */
export function variableTable(helps: readonly string[]): string {
  const rows = helps.flatMap((help) => rowsOf(help, (name) => isVariable(name, help)));
  const first = rows.filter(([name], at) => rows.findIndex(([other]) => other === name) === at);
  return table(["Variable", "Description"], first);
}
