/** The options with which headless validators and gateways find each other without the web server, and without WebRTC. */

import { ADDRESSES_MAX, type Address, type PeerAddresses, PORT_MIN, parseAddress } from "@/extras/headless/addresses";
import { err, ok, type Result } from "@/lib/base/result";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { readVariables } from "@/lib/server/settings/read";
import { WEBRTC } from "@/lib/server/settings/variables";

export const PEER_OPTIONS = {
  listen: {
    type: "list",
    what: "HOST:PORT at which to accept peers (default: the last port or a free one, on loopback if the server is)",
  },
  advertise: { type: "list", what: "HOST:PORT at which peers reach this process, if not at --listen; repeatable" },
  peer: { type: "list", what: "HOST:PORT of a peer to connect to without the web server; repeatable" },
  "no-webrtc": { type: "flag", what: "open no UDP socket; links to browser tabs are then relayed" },
} as const satisfies Record<string, OptionSpec>;

type Name = keyof typeof COUNT_MAX;

const COUNT_MAX = { listen: 1, advertise: ADDRESSES_MAX, peer: 64 } as const;

export function readPeerAddresses(given: Options<typeof PEER_OPTIONS>): Result<PeerAddresses, string> {
  const listen = readAddresses("listen", given.listen);
  if (!listen.ok) return listen;
  const advertise = readAddresses("advertise", given.advertise);
  if (!advertise.ok) return advertise;
  const peers = readAddresses("peer", given.peer);
  if (!peers.ok) return peers;
  if (advertise.value.length > 0 && !listen.value[0]?.port)
    return err("--advertise needs --listen with a fixed port, to which the advertised address leads");
  const values = readVariables(WEBRTC, process.env);
  if (!values.ok) return values;
  const addresses = { listen: listen.value[0], advertise: advertise.value, peers: peers.value };
  return ok(given["no-webrtc"] || !values.value.ROUNDTABLE_WEBRTC ? { ...addresses, isTcpOnly: true } : addresses);
}

function readAddresses(name: Name, texts: readonly string[]): Result<Address[], string> {
  if (texts.length > COUNT_MAX[name])
    return err(`got ${texts.length} addresses for --${name}, want at most ${COUNT_MAX[name]}`);
  const portMin = name === "peer" ? 1 : PORT_MIN;
  const addresses: Address[] = [];
  for (const text of texts) {
    const address = parseAddress(text);
    if (address === null)
      return err(
        `got --${name} ${text}, want HOST:PORT, such as 10.0.0.7:7100, ada.example.org:7100 or [fd00::7]:7100`,
      );
    if (address.port < portMin && !(name === "listen" && address.port === 0))
      return err(`got --${name} ${text}, want a port from ${portMin} to 65535`);
    addresses.push(address);
  }
  return ok(addresses);
}
