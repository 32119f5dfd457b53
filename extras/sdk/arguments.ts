/** Validates the arguments of the SDK's calls. Every function throws a RoundtableError with the code `malformed`. */

import { identityIn, serverIn, tableLinkIn, WHERE_THE_ID_IS } from "@/lib/base/pasted";
import { ID_DIGITS, shown, wholeNumber } from "@/lib/client/arguments";
import { malformed } from "@/lib/client/refusals";
import type { Checkpoint } from "@/lib/client/values";
import { type LinkIdentity, readIdentity } from "@/lib/protocol/chain/checkpoint";
import { fields, id, integer, Misformed, orNull } from "@/lib/protocol/lightClient/forms";
import type { ClientOptions, LinkOptions, RangeOptions } from "./api";
import type { Range } from "./blocks";

const COUNT = 20;
const COUNT_MAX = 256;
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

export const rangeOf = ({ from = 1, count = COUNT }: RangeOptions = {}): Range => ({
  from: wholeNumber("from", from, 1),
  count: wholeNumber("count", count, 1, COUNT_MAX),
});
