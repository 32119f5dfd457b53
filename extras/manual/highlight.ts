/** Splits a code block into runs of one colour, with sugar-high. Only the server runs this. */
import { type ParseOptions, SugarHigh, tokenize } from "sugar-high/core";
import * as json from "sugar-high/lang/json";
import * as python from "sugar-high/lang/python";
import * as js from "sugar-high/lang/typescript";
import * as yaml from "sugar-high/lang/yaml";

/** A `#` inside a word, as in a table's link, starts no comment. */
const onCommentStart = (char: string, _: string, at: number, code: string) => char === "#" && !code[at - 1]?.trim();
/** The shell's keywords are left out, because the library also finds them in flags and paths. */
const sh = { onCommentStart, onCommentEnd: yaml.onCommentEnd };
const LANGUAGES = new Map(
  Object.entries<ParseOptions>({ sh, js, mjs: js, ts: js, json, python, py: python, yaml, yml: yaml }),
);

const KINDS = ["keyword", "string", "comment"] as const;
type Run = { readonly kind: (typeof KINDS)[number] | undefined; text: string };

export function highlight(code: string, language = ""): readonly Run[] {
  const options = LANGUAGES.get(language);
  if (options === undefined) return [{ kind: undefined, text: code }];
  const runs: Run[] = [];
  for (const [type, text] of tokenize(code, options)) {
    const kind = KINDS.find((name) => name === SugarHigh.TokenTypes[type]);
    const last = runs.at(-1);
    if (last !== undefined && last.kind === kind) last.text += text;
    else runs.push({ kind, text });
  }
  return runs;
}
