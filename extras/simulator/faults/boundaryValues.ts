/** Sets fields of any message to boundary values. It walks the message as plain data, so it also covers every new field. */
import { chance, integer, pick, type Random } from "@/extras/simulator/world/random";
import type { NodeState } from "@/lib/validator/machine/state/state";

type Tree = Record<string, unknown>;
type Field = readonly [parent: Tree, name: string];

/** Changes one field in place, but never the type of the message. Many boundaries depend on the state of `node`. */
export function setBoundary(random: Random, message: object, node: NodeState): void {
  const fields = fieldsOf(message).filter(([parent, name]) => parent !== message || name !== "type");
  if (fields.length === 0) return;
  const [parent, name] = pick(random, fields);
  const before = parent[name];
  const after = boundaryOf(random, name, before, node);
  parent[name] = after;
  // Checks compare fields with each other, so equal fields often change together.
  if (chance(random, 0.6))
    for (const [other, same] of fields) if (same === name && other[name] === before) other[name] = after;
}

/** Every field at any depth, with only the ends of long lists. */
export const fieldsOf = (value: unknown): Field[] =>
  isTree(value)
    ? Object.keys(value)
        .filter((_, at, all) => !Array.isArray(value) || at < 2 || at === all.length - 1)
        .flatMap((name): Field[] => [[value, name], ...fieldsOf(value[name])])
    : [];

/** A deep copy that shares only the byte arrays. */
export function copyOf<T>(value: T): T {
  if (Array.isArray(value)) return value.map(copyOf) as T;
  if (!isTree(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, copyOf(field)])) as T;
}

const isTree = (value: unknown): value is Tree =>
  typeof value === "object" && value !== null && !(value instanceof Uint8Array);

const TYPES = ["attest", "finality", "nullify", "add", "replace", "remove"];
const TEXTS = ["", "__proto__", "constructor", "none", "previous", "unknown", "x".repeat(32)];
const LIMITS = [257, 8_191, 8_192, 2 ** 31, 2 ** 32, 2 ** 48];
const HASH_LENGTH = 64;

function boundaryOf(random: Random, name: string, value: unknown, node: NodeState): unknown {
  const { core, table } = node;
  if (name === "type") return pick(random, TYPES);
  if (typeof value === "number") return numberNear(random, value, node);
  if (typeof value === "boolean") return !value;
  if (value === null) return pick(random, [numberNear(random, 0, node), copyOf(core.tipCertificate), core.tip.id]);
  if (value instanceof Uint8Array) return bytesLike(random, value);
  if (Array.isArray(value)) return listLike(random, value);
  if (typeof value !== "string") return null;
  if (value.length !== HASH_LENGTH) return pick(random, TEXTS);
  const { signingKey } = pick(random, table.validators);
  return pick(random, ["0".repeat(HASH_LENGTH), "f".repeat(HASH_LENGTH), core.tip.id, signingKey]);
}

function numberNear(random: Random, value: number, { core, table, kept }: NodeState): number {
  const { height, logSize } = core.tip;
  const round = core.current.round + pick(random, [0, 16]);
  const edge = pick(random, [value, value, height, height, round, table.n, table.from, kept.height, logSize]);
  if (chance(random, 0.5)) return Math.max(0, edge + integer(random, -1, 2));
  const largest = pick(random, [2 ** 32 - 1, Number.MAX_SAFE_INTEGER]) - integer(random, 0, 1);
  return pick(random, [0, 0, 1, pick(random, [63, 64, 255]), pick(random, LIMITS), largest, largest]);
}

function bytesLike(random: Random, bytes: Uint8Array): Uint8Array {
  const at = integer(random, 0, Math.max(0, bytes.length - 1));
  const [fill, bit] = [pick(random, [0, 255]), 1 << integer(random, 0, 7)];
  return pick(random, [
    () => new Uint8Array(pick(random, [0, bytes.length, 1_024])).fill(fill),
    () => bytes.slice(0, -1),
    () => bytes.slice().fill(fill, at, at + pick(random, [1, 4, 8])),
    () => bytes.map((byte, index) => (index === at ? byte ^ bit : byte)),
  ])();
}

function listLike(random: Random, items: readonly unknown[]): unknown[] {
  const long = Array.from({ length: pick(random, [8, 16, 64, 256]) }, (_, at) =>
    typeof (items[0] ?? 0) === "number" ? at : items[at % items.length],
  );
  return pick(random, [[], items.slice(1), items.slice(0, -1), items.toReversed(), [...items, items[0]], long]);
}
