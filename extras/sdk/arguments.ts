/** Validates the arguments of the SDK's calls. Every function throws a RoundtableError with the code `malformed`. */
import { withoutPassword } from "@/lib/base/address";
import { hexIn, identityIn, serverIn, tableLinkIn, WHERE_THE_ID_IS } from "@/lib/base/pasted";
import { type LinkIdentity, readIdentity } from "@/lib/protocol/chain/checkpoint";
import { fields, id, integer, Misformed, orNull } from "@/lib/protocol/lightClient/forms";
import type { CallOptions, ClientOptions, LinkOptions, RangeOptions, WatchOptions } from "./api";
import type { Range } from "./blocks";
import { malformed } from "./refusals";
import type { Checkpoint } from "./values";

const COUNT = 20;
const COUNT_MAX = 256;
const ID_DIGITS = 64;
export const QUOTE_THE_LINK = "In a .env file, put the link in quotes, because # starts a comment.";

export interface WantedTable {
  /** The name by which the server knows it. */
  readonly table: string;
  /** The network that it has to be, if that is known. */
  readonly networkId?: string;
  /** A block that its chain has to have, if its link names one. */
  readonly block?: { readonly height: number; readonly blockId: string };
}

/** The options that a table's link stands for. An options object is returned as it is. */
export function optionsOf<T extends ClientOptions>(given: string | T, more?: LinkOptions<T>): T {
  if (typeof given === "object" && given !== null) return given;
  const url = typeof given === "string" ? serverIn(given) : undefined;
  if (url === undefined || tableLinkIn(given) === null)
    throw malformed(`got link ${shown(given)}, want a table's link, such as https://<server>/r/<code>#<network ID>`);
  const options = { ...more, url, table: given } as T;
  const { table, networkId } = tableOf(options);
  if (networkId === undefined && options.allowUnknownNetwork !== true)
    throw malformed(
      `got a link to table ${table} without a network ID after its #, want the whole link. ${WHERE_THE_ID_IS} ${QUOTE_THE_LINK}`,
    );
  return options;
}

export function tableOf({
  url = "",
  table,
  networkId,
}: Partial<ClientOptions> & Pick<ClientOptions, "table">): WantedTable {
  const named = namedBy(table);
  const given = networkId === undefined ? null : identityOf(networkId);
  if (given !== null && named.identity !== null && given.networkId !== named.identity.networkId)
    throw malformed(
      `got table ${named.identity.networkId} and networkId ${given.networkId}, want the same network ID in both`,
    );
  // Where `url` is a link of the same table, what it says after its # counts too.
  const link = /\/r\//.test(url) ? tableLinkIn(url) : null;
  const linked = readIdentity(link?.identity ?? "");
  const own = (named.identity ?? given)?.networkId;
  const isSame = own === undefined ? link?.code === named.table : linked?.networkId === own;
  const identities = [named.identity, given, isSame ? linked : null].filter((identity) => identity !== null);
  const [first] = identities;
  const block = identities.find(({ checkpoint }) => checkpoint !== null)?.checkpoint;
  return { table: named.table, ...(first && { networkId: first.networkId }), ...(block && { block }) };
}

function namedBy(table: string): { readonly table: string; readonly identity: LinkIdentity | null } {
  const want = "want a table's network ID, link or 8-character code";
  if (typeof table !== "string") throw malformed(`got a table of type ${typeof table}, ${want}`);
  const bare = readIdentity(identityIn(table));
  if (bare !== null) return { table: bare.networkId, identity: bare };
  const link = tableLinkIn(table);
  if (link === null) throw malformed(`got table ${shown(table)}, ${want}`);
  const identity = readIdentity(link.identity);
  if (identity === null && link.identity !== "")
    throw malformed(`got a link with network ID ${shown(link.identity)}, want ${ID_DIGITS} hexadecimal digits`);
  return { table: link.code, identity };
}

/** A network id, also with the block that a link names after it, or the whole link. */
export function identityOf(given: string): LinkIdentity {
  const text = typeof given === "string" ? given : "";
  const identity = readIdentity(identityIn(text)) ?? readIdentity(tableLinkIn(text)?.identity ?? "");
  if (identity !== null) return identity;
  const want = `want ${ID_DIGITS} hexadecimal digits, or a link that has the network ID after its #`;
  throw malformed(`got networkId ${shown(given)}, ${want}. ${QUOTE_THE_LINK}`);
}

const shown = (given: unknown): string => withoutPassword(String(given)).slice(0, 80);

const count = integer(0, Number.MAX_SAFE_INTEGER);
const checkpointForm = fields<Omit<Checkpoint, "proof">>({
  networkId: id(),
  height: count,
  blockId: id(),
  logSize: count,
  logRoot: id(),
  seats: orNull(id()),
});

/** What a checkpoint store has loaded. A damaged checkpoint is an error, since ignoring it would drop its protection. */
export function checkpointOf(loaded: Checkpoint | null | undefined): Checkpoint | null {
  if (loaded === null || loaded === undefined) return null;
  try {
    return { ...loaded, ...checkpointForm(loaded, "checkpoint", "ignored") };
  } catch (error) {
    throw error instanceof Misformed ? malformed(error.message) : error;
  }
}

/** Milliseconds; `Infinity` means no limit. */
export function durationOf(given: number, name = "timeoutMs"): number {
  if (typeof given === "number" && !Number.isNaN(given)) return given;
  throw malformed(`got ${name} ${shown(given)} of type ${typeof given}, want a number of milliseconds`);
}

/** An id in any of the spellings in which people copy one. */
export function idOf(given: string): string {
  const digits = typeof given === "string" ? hexIn(given) : null;
  if (digits?.length !== ID_DIGITS) throw malformed(`got id ${shown(given)}, want ${ID_DIGITS} hexadecimal digits`);
  return digits;
}

export const heightOf = (given: number): number => wholeNumber("height", given, 1);

export const namespaceOf = (given: number): number => wholeNumber("namespace", given, 0, 2 ** 32 - 1);

export const rangeOf = ({ from = 1, count = COUNT }: RangeOptions = {}): Range => ({
  from: wholeNumber("from", from, 1),
  count: wholeNumber("count", count, 1, COUNT_MAX),
});

export function watchOf<T extends WatchOptions>(options: T): T & { readonly from: number } {
  if (typeof options.onBlock !== "function")
    throw malformed(`got onBlock of type ${typeof options.onBlock}, want a function`);
  if (options.onError != null && typeof options.onError !== "function")
    throw malformed(`got onError of type ${typeof options.onError}, want a function`);
  signalOf(options);
  return { ...options, from: wholeNumber("from", options.from ?? 1, 1) };
}

/** The signal among a call's options. */
export function signalOf(options: CallOptions | undefined): AbortSignal | undefined {
  if (options instanceof AbortSignal) throw malformed("got an AbortSignal as the options, want { signal }");
  const signal = options?.signal ?? undefined;
  if (signal === undefined || typeof signal.aborted === "boolean") return signal;
  throw malformed(`got signal ${shown(signal)}, want an AbortSignal`);
}

function wholeNumber(name: string, given: number, min: number, max = Number.MAX_SAFE_INTEGER): number {
  if (Number.isSafeInteger(given) && given >= min && given <= max) return given;
  const written = typeof given === "string" ? JSON.stringify(given) : String(given);
  throw malformed(`got ${name} ${written.slice(0, 40)}, want an integer from ${min} to ${max}`);
}
