import type { NetworkInterfaceInfo } from "node:os";
import { expect, test } from "vitest";
import { stunUrls } from "./stunUrls";

const own = (address: string, prefix: number): NetworkInterfaceInfo => {
  const family = address.includes(":") ? "IPv6" : "IPv4";
  const about = { address, cidr: `${address}/${prefix}`, internal: address === "127.0.0.1", mac: "", netmask: "" };
  return (family === "IPv6" ? { ...about, family, scopeid: 0 } : { ...about, family }) as NetworkInterfaceInfo;
};
const INTERFACES = {
  lo: [own("127.0.0.1", 8)],
  eth0: [own("192.168.1.5", 24), own("2001:db8:1:2::5", 64)],
  docker0: [own("172.17.0.1", 16)],
};
const EVERYWHERE = { address: "0.0.0.0", port: 3478 };

test.each([
  [
    "its DNS name for STUN to a client on another network",
    "table.example",
    "198.51.100.7",
    ["stun:table.example:3478"],
  ],
  [
    "its name and its LAN address for STUN to a client on its LAN",
    "table.example",
    "192.168.1.77",
    ["stun:table.example:3478", "stun:192.168.1.5:3478"],
  ],
  [
    "its IPv4 address for STUN to a page opened at that address",
    "192.168.1.5:3000",
    "192.168.1.77",
    ["stun:192.168.1.5:3478"],
  ],
  // The first half of an IPv6 address is what the door knows of a caller.
  [
    "its IPv6 address for STUN to a page opened at that address",
    "[2001:db8:1:2::5]:3000",
    "2001:db8:1:2",
    ["stun:[2001:db8:1:2::5]:3478"],
  ],
  [
    "its LAN addresses for STUN to a page opened at localhost",
    "localhost:3000",
    "127.0.0.1",
    ["stun:192.168.1.5:3478", "stun:172.17.0.1:3478"],
  ],
  [
    "its LAN address for STUN if the request's host is invalid in a STUN URL",
    "a{b}",
    "192.168.1.77",
    ["stun:192.168.1.5:3478"],
  ],
  ["the loopback address for STUN to a remote request without a host", null, "198.51.100.7", ["stun:127.0.0.1:3478"]],
] as const)("the server advertises %s", (_what, host, from, urls) =>
  expect(stunUrls({ host, from }, EVERYWHERE, INTERFACES)).toEqual(urls),
);

test("a server that listens only on loopback advertises a loopback STUN URL", () => {
  const place = { address: "127.0.0.1", port: 4000 };
  for (const host of ["localhost:3000", "127.0.0.1:3000", "[::1]:3000"])
    expect(stunUrls({ host, from: "127.0.0.1" }, place, INTERFACES)).toEqual(["stun:127.0.0.1:4000"]);
});

test("a machine without a network advertises a loopback STUN URL", () =>
  expect(stunUrls({ host: "localhost", from: "127.0.0.1" }, EVERYWHERE, { lo: INTERFACES.lo })).toEqual([
    "stun:127.0.0.1:3478",
  ]));
