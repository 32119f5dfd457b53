/**
 * Lists the public surface of the product, one line for each thing that a program or a script can depend on.
 * tools/checks/surface.system.test.ts compares these lines with those of a release.
 */
import { readFileSync, writeFileSync } from "node:fs";
import {
  type Checker,
  SignatureKind,
  SymbolFlags,
  type Type,
  TypeFlags,
  type Symbol as TypeSymbol,
} from "typescript/sync";
import { readHelp, SCRIPTS } from "@/tools/testing/help";
import { DESCRIBED_VARIABLES, readSources } from "@/tools/testing/sources";
import { type GatewayFacts, readGateway, type Schema } from "./gateway";
import { isOurs, withCompiler } from "./types";

/** The lines of every release since 1.0.0. */
export const SURFACE_FILE = "tools/checks/surface.txt";

export async function readSurface(): Promise<readonly string[]> {
  const lines = [...(await commandLines()), ...variableLines(), ...httpLines(await readGateway()), ...typeLines()];
  return [...new Set(lines)].sort();
}

/** Adds the lines that the file lacks, and removes none. Returns how many it added. */
export function mergeSurface(path: string, lines: readonly string[]): number {
  const stored = new Set(readFileSync(path, "utf8").match(/[^\r\n]+/g));
  const merged = [...new Set([...stored, ...lines])].sort();
  writeFileSync(path, `${merged.join("\n")}\n`);
  return merged.length - stored.size;
}

async function commandLines(): Promise<readonly string[]> {
  const packaged = readSources().find(({ path }) => path === "lib/cli/commands/roundtable.ts")?.text ?? "";
  return [
    ...Object.keys(SCRIPTS).map((name) => `npm run ${name}`),
    ...Array.from(packaged.matchAll(/^ {2}"?([\w-]+)"?: \(\) => import/gm), ([, name]) => `roundtable ${name}`),
    ...[...(await readHelp())].flatMap(([name, help]) =>
      // Only the rows of options: a note below them may mention the flags of other programs.
      Array.from(help.matchAll(/^ {2}(--\S+)/gm), ([, flag]) => `npm run ${name} ${flag}`),
    ),
  ];
}

/** Every variable that a source reads from an environment. */
const variableLines = (): readonly string[] =>
  readSources()
    .filter(({ path }) => !path.startsWith("tools/checks/"))
    .flatMap(({ text }) => Array.from(text.matchAll(/\benv\.([A-Z][A-Z\d_]+)/g), ([, name]) => `env ${name}`))
    .concat(DESCRIBED_VARIABLES.map((name) => `env ${name}`));

function httpLines({ operations, schemas }: GatewayFacts): readonly string[] {
  const resolved = (schema: Schema): Schema => schemas[schema.$ref?.split("/").at(-1) ?? ""] ?? schema;
  function walk(given: Schema, at: string, isInput: boolean): readonly string[] {
    const {
      oneOf = [],
      anyOf = [],
      allOf = [],
      properties = {},
      required = [],
      items,
      type,
      enum: values,
    } = resolved(given);
    const variants = [...oneOf, ...anyOf, ...allOf];
    return [
      ...(values ?? [type ?? []].flat()).map((kind) => `${at}: ${values ? JSON.stringify(kind) : kind}`),
      ...variants.flatMap((variant) => walk(variant, at, isInput)),
      ...(items === undefined ? [] : walk(items, `${at}[]`, isInput)),
      ...Object.entries(properties).flatMap(([name, field]) => [
        ...(isInput && !required.includes(name) ? [`${at}.${name} is optional`] : []),
        ...walk(field, `${at}.${name}`, isInput),
      ]),
    ];
  }
  return operations.flatMap(({ method, path, operationId = "", parameters = [], requestBody, responses }) => {
    const route = `http ${method} ${path}`;
    // The events of a stream have a schema of their own (lib/gateway/server/describe.ts).
    const event = schemas[`${operationId.replace(/^./, (first) => first.toUpperCase())}Event`];
    const success = Object.values(responses[200]?.content ?? {}).map(({ schema }) => event ?? schema);
    const failure = Object.values(responses.default?.content ?? {}).map(({ schema }) => schema);
    return [
      route,
      ...parameters.map(({ name, in: place }) => `${route} ${place} ${name}`),
      ...parameters.flatMap(({ name, required }) => (required ? [] : [`${route} query ${name} is optional`])),
      ...Object.entries(requestBody?.content ?? {}).flatMap(([type, { schema }]) =>
        walk(schema, `${route} ${type}`, true),
      ),
      ...success.flatMap((schema) => walk(schema, `${route} response`, false)),
      ...failure.flatMap((schema) => walk(schema, "http error", false)),
    ];
  });
}

const SDK = "lib/sdk/index.ts";
const WINDOW = "lib/validator/session/api.ts";
const DEVNET = "lib/devnet/index.ts";
const FIXTURE = "lib/playwright/index.ts";
/** The fixture exports these too, but they are listed under `window.roundtable`. */
const OF_WINDOW = ["ActiveFault", "Fault", "RoundtableApi", "Status", "TraceEvent", "TxStatus", "View"];

const typeLines = (): readonly string[] =>
  withCompiler([SDK, WINDOW, FIXTURE, DEVNET], ({ checker, exportsOf }) => [
    ...exportsOf(SDK).flatMap((symbol) => {
      const isValue = symbol.flags & (SymbolFlags.Variable | SymbolFlags.Function);
      const type = isValue ? checker.getTypeOfSymbol(symbol) : checker.getDeclaredTypeOfSymbol(symbol);
      return [`sdk ${symbol.name}`, ...walkType(checker, type, `sdk ${symbol.name}`, false)];
    }),
    ...exportsOf(WINDOW)
      .filter(({ name }) => name === "RoundtableApi")
      .flatMap((symbol) => walkType(checker, checker.getDeclaredTypeOfSymbol(symbol), "window roundtable", false)),
    ...fixtureLines(checker, exportsOf(FIXTURE)),
    // The fixture exports the same types, and lists their fields.
    ...exportsOf(DEVNET).map(({ name }) => `devnet ${name}`),
  ]);

/** Lists each exported type once, and not again inside the others. */
function fixtureLines(checker: Checker, symbols: readonly TypeSymbol[]): readonly string[] {
  const ids = symbols.map((symbol) => checker.getDeclaredTypeOfSymbol(symbol).id);
  return symbols.flatMap((symbol) => {
    const at = `playwright ${symbol.name}`;
    if (OF_WINDOW.includes(symbol.name)) return [at];
    const type = checker.getDeclaredTypeOfSymbol(symbol);
    const others = ids.filter((id) => id !== type.id);
    return [at, ...walkType(checker, type, at, symbol.name.endsWith("Options"), others)];
  });
}

const PRIMITIVE = TypeFlags.StringLike | TypeFlags.NumberLike | TypeFlags.BooleanLike | TypeFlags.Null;

/**
 * A line for each primitive that can be reached from a type: `f(0).x: number` is a field of the first argument, `f().x` one
 * of the result, and `<final>` selects the member of a union whose `type` is "final".
 * @param isInput whether the caller supplies the value, so that an optional field must stay optional
 * @param outer the IDs of the types on the way here, so that a type which refers to itself is listed once
 */
function walkType(
  checker: Checker,
  given: Type,
  at: string,
  isInput: boolean,
  outer: readonly number[] = [],
): readonly string[] {
  const type = checker.getAwaitedType(given) ?? given;
  if (outer.includes(type.id)) return [];
  const walk = (inner: Type, path: string, input = isInput) =>
    walkType(checker, inner, path, input, [...outer, type.id]);
  if (type.isUnionType()) return type.getTypes().flatMap((member) => walk(member, `${at}${tagOf(checker, member)}`));
  // A branded ID is a string or a number with a marker.
  const primitive = (type.isIntersectionType() ? type.getTypes() : [type]).find(({ flags }) => flags & PRIMITIVE);
  if (primitive !== undefined) return [`${at}: ${checker.typeToString(primitive)}`];
  if (!type.isObjectType() && !type.isIntersectionType()) return [];
  if (type.isTypeReference() && (checker.isArrayType(type) || checker.isTupleType(type)))
    return checker.getTypeArguments(type).flatMap((item) => walk(item, `${at}[]`));
  const calls = checker
    .getSignaturesOfType(type, SignatureKind.Call)
    .flatMap((signature) => [
      `${at}()`,
      ...signature.getParameters().flatMap((each, i) => walk(checker.getTypeOfSymbol(each), `${at}(${i})`, !isInput)),
      ...walk(checker.getReturnTypeOfSignature(signature), `${at}()`),
    ]);
  const fields = checker
    .getPropertiesOfType(type)
    .filter(isOurs)
    .flatMap((field) => [
      ...(isInput && field.flags & SymbolFlags.Optional ? [`${at}.${field.name} is optional`] : []),
      ...walk(checker.getTypeOfSymbol(field), `${at}.${field.name}`),
    ]);
  return calls.length + fields.length > 0 ? [...calls, ...fields] : [`${at}: ${type.getSymbol()?.name}`];
}

function tagOf(checker: Checker, member: Type): string {
  const field =
    member.isObjectType() || member.isIntersectionType() ? checker.getPropertyOfType(member, "type") : undefined;
  const tag = field && checker.getTypeOfSymbol(field);
  return tag?.isStringLiteralType() ? `<${tag.value}>` : "";
}
