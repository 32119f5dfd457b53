/** Reads what a request asks for: parameters of its path and query, and JSON. Refusals say what was got and wanted. */
import { z } from "@hono/zod-openapi";
import { type ApiRefusal, refuse } from "@/extras/gateway/problems";
import { HEIGHT_MAX, NAMESPACE_MAX } from "@/extras/gateway/schemas";
import { codeIn, hashIn, numberIn } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";

/** A whole number in digits. */
export const wholeParam = (min: number, max: number) =>
  z
    .string()
    .transform((text) => numberIn(text) ?? Number.NaN)
    .refine((value) => value >= min && value <= max, `want a whole number from ${min} to ${max}`)
    .openapi({ type: "integer", minimum: min, maximum: max });

/** 32 bytes, as `window.roundtable` takes them: in either letter case, also after `0x`. */
export const hashParam = z
  .string()
  .transform((text) => hashIn(text) ?? "")
  .refine((hash) => hash !== "", "want 64 hexadecimal digits")
  .openapi({ type: "string", pattern: "^[0-9a-f]{64}$" });

/** Default: false. */
const flagParam = z
  .enum(["0", "1"], "want 0 or 1")
  .optional()
  .transform((text) => text === "1")
  .openapi({ type: "string", enum: ["0", "1"] });

/** A room code or a network id, in any spelling. */
export const tableParam = z
  .string()
  .transform((text) => hashIn(text) ?? codeIn(text) ?? "")
  .refine((name) => name !== "", "want a room code or a network ID")
  .openapi({ type: "string", description: "The table's 8-character code or its network ID." });

export const txIdParam = hashParam.describe("The ID of the transaction.");
export const bodiesParam = flagParam.describe("1 includes the transactions in `body`. Default: 0.");
export const heightParam = wholeParam(0, HEIGHT_MAX);
export const namespaceParam = wholeParam(0, NAMESPACE_MAX);

/** The parameters of a request's path and query. A parameter that is given twice is refused. */
export function parametersIn<S extends z.ZodType>(
  schema: S,
  inPath: Readonly<Record<string, string>>,
  query: URLSearchParams,
): Result<z.output<S>, ApiRefusal> {
  const twice = [...query.keys()].find((name) => query.getAll(name).length > 1 || name in inPath);
  if (twice !== undefined) return err(refuse("malformed", `got ${twice.slice(0, 40)} twice, want it once`));
  return parse(schema, { ...Object.fromEntries(query), ...inPath }, "");
}

/** The value, or a refusal that names the first fault and where it is. @param place what `input` is, e.g. `body` */
export function parse<S extends z.ZodType>(schema: S, input: unknown, place: string): Result<z.output<S>, ApiRefusal> {
  const parsed = schema.safeParse(input);
  if (parsed.success) return ok(parsed.data);
  const issue = parsed.error.issues[0];
  const path = [place, ...(issue?.path ?? [])].filter((part) => part !== "").map(String);
  const where = path.length === 0 ? "" : `${path.join(".")}: `;
  return err(refuse("malformed", `${where}${issue === undefined ? "unreadable" : phrase(issue, input)}`));
}

function phrase(issue: z.core.$ZodIssue, input: unknown): string {
  if (issue.code === "unrecognized_keys") return `got ${quoted(issue.keys[0])}, want no such field`;
  const got = issue.path.reduce<unknown>((at, key) => (at as Record<PropertyKey, unknown> | undefined)?.[key], input);
  return `got ${quoted(got)}, ${wanted(issue)}`;
}

function wanted(issue: z.core.$ZodIssue): string {
  if (issue.code === "invalid_type") return `want ${issue.expected}`;
  if (issue.code === "too_big") return `want at most ${issue.maximum}`;
  if (issue.code === "too_small") return `want at least ${issue.minimum}`;
  return issue.message;
}

/** Shortened: a refusal repeats no more of the input than is needed to find it. */
function quoted(input: unknown): string {
  if (input === undefined) return "nothing";
  if (typeof input === "string") return JSON.stringify(input.slice(0, 40));
  if (typeof input === "number" || typeof input === "boolean" || input === null) return String(input);
  return Array.isArray(input) ? `a list of ${input.length}` : "an object";
}
