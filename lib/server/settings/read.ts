/** Turns descriptions of variables (variables.ts) into their values, and into the rows of a command's help. */
import type * as z from "zod/mini";
import { err, ok, type Result } from "@/lib/base/result";
import { isServiceLink } from "./kinds";
import type { Variables } from "./variables";

export type Environment = Readonly<Record<string, string | undefined>>;
export type Values<V extends Variables> = { readonly [Name in keyof V]: z.output<V[Name]["schema"]> };
export type Warn = (sentence: string, name: string) => void;

/**
 * Returns the values, or a sentence about the first invalid one.
 * @param warn is told of each port that Kubernetes has set, which counts as unset
 * @param fileOf names the file from which a variable comes
 */
export function readVariables<V extends Variables>(
  variables: V,
  env: Environment,
  warn?: Warn,
  fileOf: Environment = {},
): Result<Values<V>, string> {
  const values: Record<string, unknown> = {};
  for (const [name, { schema, isSecret }] of Object.entries(variables)) {
    const parsed = schema.safeParse(env[name] ?? "");
    values[name] = parsed.success ? parsed.data : schema.parse("");
    if (parsed.success) continue;
    if (isServiceLink(name, env[name])) {
      warn?.(`Ignoring ${name}=${env[name]}, which is the address of a Kubernetes Service and not a port.`, name);
      continue;
    }
    const [file, message = ""] = [fileOf[name], parsed.error.issues[0]?.message];
    const got = isSecret ? `an invalid ${name}` : `${name} ${env[name]}`;
    return err(`${file ? `${file}: ` : ""}${message.startsWith("want") ? `got ${got}, ` : ""}${message}`);
  }
  return ok(values as Values<V>);
}

export const variableRows = (...groups: readonly Variables[]): readonly (readonly [string, string])[] =>
  groups.flatMap((group) => Object.entries(group).map(([name, { what }]) => [name, what] as const));
