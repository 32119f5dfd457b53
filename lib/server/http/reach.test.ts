import type { NetworkInterfaceInfo } from "node:os";
import { describe, expect, test } from "vitest";
import { lanAddresses, listenAddress, originsForOthers } from "./reach";

const ipv4 = (address: string, internal = false): NetworkInterfaceInfo => ({
  address,
  internal,
  family: "IPv4",
  netmask: "255.255.255.0",
  mac: "00:00:00:00:00:00",
  cidr: null,
});
const ipv6: NetworkInterfaceInfo = { ...ipv4("fe80::1"), family: "IPv6", scopeid: 2 };
const INTERFACES = {
  lo: [ipv4("127.0.0.1", true)],
  docker0: [ipv4("172.17.0.1")],
  wlan0: [ipv6, ipv4("192.168.1.5")],
};

test.each([
  [undefined, "0.0.0.0"],
  ["", "0.0.0.0"],
  ["box", "0.0.0.0"],
  ["127.0.0.1", "127.0.0.1"],
])("with HOSTNAME=%s on a machine named 'box', the server listens on %s", (text, address) => {
  expect(listenAddress(text, "box")).toBe(address);
});

test("LAN addresses are listed before container addresses", () => {
  expect(lanAddresses(INTERFACES)).toEqual(["192.168.1.5", "172.17.0.1"]);
});

describe("the server addresses that a page offers for inviting other devices", () => {
  test.each(["localhost:3000", "127.0.0.1:3000", "[::1]:3000", "table.localhost:3000"])(
    "are the machine's LAN addresses if the page is opened at %s",
    (host) => {
      expect(originsForOthers({ host, from: "127.0.0.1" }, "0.0.0.0", INTERFACES)).toEqual([
        "http://192.168.1.5:3000",
        "http://172.17.0.1:3000",
      ]);
    },
  );

  test.each(["192.168.1.5:3000", "roundtable.example", "127.0.0.1.example:3000", "no host at all", null])(
    "are left to the page's own URL if the Host header is not localhost (%s)",
    (host) => expect(originsForOthers({ host, from: "127.0.0.1" }, "0.0.0.0", INTERFACES)).toBeNull(),
  );

  test.each(["192.168.1.9", "203.0.113.7", "localhost.example", "", null])(
    "are not disclosed to a non-loopback client that sends Host: localhost (client address: %j)",
    (from) => expect(originsForOthers({ host: "localhost:3000", from }, "0.0.0.0", INTERFACES)).toBeNull(),
  );

  test.each(["::", "::0", "0:0:0:0:0:0:0:0"])(
    "are the same whether the server listens on 0.0.0.0 or on %s",
    (every) => {
      const asked = { host: "localhost:3000", from: "::1" };
      expect(originsForOthers(asked, every, INTERFACES)).toEqual(originsForOthers(asked, "0.0.0.0", INTERFACES));
    },
  );

  test("are empty if the server is reachable only on loopback", () => {
    expect(originsForOthers({ host: "localhost:3000", from: "::1" }, "127.0.0.1", INTERFACES)).toEqual([]);
    expect(originsForOthers({ host: "localhost:3000", from: "::1" }, "0.0.0.0", { lo: INTERFACES.lo })).toEqual([]);
  });

  test("include only the address that the server listens on", () => {
    const from = "::ffff:127.0.0.1";
    expect(originsForOthers({ host: "localhost", from }, "192.168.1.5", INTERFACES)).toEqual(["http://192.168.1.5"]);
    const asked = { host: "localhost:3000", from };
    expect(originsForOthers(asked, "2001:db8::5", INTERFACES)).toEqual(["http://[2001:db8::5]:3000"]);
    expect(originsForOthers(asked, "fe80::5%eth0", INTERFACES)).toEqual([]);
  });
});

test.each([
  ["vEthernet (WSL)", "172.20.0.1", "Ethernet"],
  ["VirtualBox Host-Only Network", "192.168.56.1", "Ethernet"],
  ["VMware Network Adapter VMnet8", "192.168.80.1", "Ethernet"],
  ["Ethernet 2", "192.168.56.1", "Wi-Fi"],
  ["utun4", "10.8.0.2", "en0"],
  ["en5", "169.254.7.7", "en0"],
])("the interface %s at %s is listed after %s", (name, address, shared) => {
  expect(lanAddresses({ [name]: [ipv4(address)], [shared]: [ipv4("192.168.1.5")] })).toEqual(["192.168.1.5", address]);
});
