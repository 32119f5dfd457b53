/** The options that select a table. `--room` accepts a room code or a pasted link; a link also specifies the server. */
import { loginOf } from "@/lib/base/address";
import { isLoopback } from "@/lib/base/loopback";
import { addressIn, identityIn, serverIn, tableLinkIn, WHERE_THE_ID_IS } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";
import { type LinkIdentity, readIdentity } from "@/lib/protocol/chain/checkpoint";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import type { OptionSpec, Options } from "./arguments";

export const ALLOW_UNKNOWN = "allow-unknown-network";

export const TABLE_OPTIONS = {
  room: { type: "text", what: "room code or link of the table" },
  server: {
    type: "text",
    what: "URL of the server (default: the link's server, or http://localhost:3000)",
    default: "",
  },
  [ALLOW_UNKNOWN]: {
    type: "flag",
    what: "if --room has no network ID, trust a server that is not on loopback to choose the network",
  },
} as const satisfies Record<string, OptionSpec>;

export interface TableOptions {
  readonly roomCode: string;
  /** Null to accept the network that the server reports. */
  readonly networkId: NetworkId | null;
  /** The checkpoint in the link, if any: a block that the chain must contain (P34). */
  readonly checkpoint: LinkIdentity["checkpoint"];
  /** The server's origin, without a slash at the end. */
  readonly origin: string;
  /** The Authorization header for a proxy, if the address has a user name or a password. */
  readonly authorization?: string;
  /** The link's query string. */
  readonly query: string;
}

const SERVER = "http://localhost:3000";

/** Returns the selected table, or an error message. */
export function readTable({
  room,
  server,
}: {
  readonly room: string;
  readonly server: string;
}): Result<TableOptions, string> {
  const link = tableLinkIn(room);
  if (link === null) return err(`got --room ${room}, want a room code (8 characters) or a table's link`);
  const { code: roomCode, query, identity } = link;
  const named = identity === "" ? { networkId: null, checkpoint: null } : readIdentity(identity);
  if (named === null)
    return err(`got --room with ${identity} after the #, want a network ID (64 hexadecimal digits) or nothing`);
  // A link names its server too.
  const address = server === "" ? (serverIn(room) ?? "") : server;
  const origin = readServer(address);
  if (!origin.ok) return origin;
  return ok({ roomCode, ...named, origin: origin.value, ...passwordIn(address), query });
}

/** What a command says if `--room` has no network ID, which happens unnoticed if an unquoted link is cut at its #. */
export const NO_NETWORK_ID =
  "--room has no network ID, so the server chooses the network and its validators. Pass the table's whole link, in quotes.";

/** As {@link readTable}, but only a server on this machine may choose the network, unless the flag allows it. */
export function readClientTable(options: Options<typeof TABLE_OPTIONS>): Result<TableOptions, string> {
  const table = readTable(options);
  return table.ok ? requireNetwork(table.value, options[ALLOW_UNKNOWN]) : table;
}

/** Refuses a table whose network a server on another machine would choose. */
export function requireNetwork(table: TableOptions, allowsUnknown: boolean): Result<TableOptions, string> {
  const { hostname } = new URL(table.origin);
  if (table.networkId !== null || allowsUnknown || isLoopback(hostname)) return ok(table);
  return err(
    `got --room without a network ID, so ${hostname} could choose the validators whose signatures count. ` +
      `Pass the table's whole link, in quotes. ${WHERE_THE_ID_IS} To trust the server, pass --${ALLOW_UNKNOWN}.`,
  );
}

/** The option `--network` of a command that verifies a file: a table's link, or its part after `#`. Null accepts any network. */
export function readNetwork(text: string | undefined, allowsUnknown = false): Result<LinkIdentity | null, string> {
  if (text === undefined)
    return allowsUnknown
      ? ok(null)
      : err(
          "missing required option --network: an attacker can create a table whose files are valid. " +
            `${WHERE_THE_ID_IS} Do not take it from the file or from its sender. To accept any table, pass --${ALLOW_UNKNOWN}.`,
        );
  const network = readIdentity(tableLinkIn(text)?.identity || identityIn(text));
  return network
    ? ok(network)
    : err(`got --network ${text}, want 64 hexadecimal digits, or a link that has them after the #`);
}

/** The server's origin; its default if nothing is given. */
export function readServer(server: string): Result<string, string> {
  const address = server === "" ? SERVER : addressIn(server);
  return /^https?:\/\//i.test(address) && URL.canParse(address)
    ? ok(new URL(address).origin)
    : err(`got --server ${address}, want http://… or https://…`);
}

/** The Basic credentials (RFC 7617) of an address such as `https://user:password@host`. */
export function passwordIn(address: string): Pick<TableOptions, "authorization"> {
  const { username = "", password = "" } = URL.canParse(addressIn(address)) ? new URL(addressIn(address)) : {};
  if (username === "" && password === "") return {};
  return { authorization: `Basic ${btoa(loginOf({ username, password }))}` };
}
