/** Real sockets, on loopback. */
import { createSocket, type RemoteInfo } from "node:dgram";
import { once } from "node:events";
import { networkInterfaces } from "node:os";
import { describe, expect, test } from "vitest";
import { type Addresses, listenStun, type StunPlace } from "./stunSocket";

const BINDING_REQUEST = Buffer.from("000100002112a442b7e7a701bc34d686fa87dfae", "hex");

/** Only Linux has all of 127.0.0.0/8 on its loopback interface. */
const hasManyLoopbacks = process.platform === "linux";
const hasIpv6 = Object.values(networkInterfaces()).some((own) => own?.some(({ address }) => address === "::1"));

/** A machine with these addresses; the list may be changed later. */
const machineWith = (addresses: readonly string[]): Addresses => ({
  scanMs: 20,
  interfaces: () => ({
    lo: addresses.map((address) => {
      const about = { address, cidr: null, internal: true, mac: "", netmask: "" };
      return address.includes(":") ? { ...about, family: "IPv6", scopeid: 0 } : { ...about, family: "IPv4" };
    }),
  }),
});

async function placeOf(hostname: string, addresses = ["127.0.0.1"], trustsProxy = false): Promise<StunPlace> {
  const place = await listenStun(0, hostname, trustsProxy, machineWith(addresses));
  if (!place.ok) throw new Error(place.error);
  return place.value;
}

/** Repeats a request as a browser does. Resolves to the source of the response, which must name the client's port. */
async function responderOf(port: number, to: string): Promise<string> {
  const client = to.includes(":") ? createSocket("udp6").bind(0, "::1") : createSocket("udp4").bind(0, "127.0.0.1");
  const repeating = setInterval(() => client.send(BINDING_REQUEST, port, to), 20);
  const [response, from] = (await once(client, "message")) as [Buffer, RemoteInfo];
  clearInterval(repeating);
  expect([from.port, response.readUInt16BE(26) ^ 0x2112]).toEqual([port, client.address().port]);
  client.close();
  return from.address;
}

test.each(["127.0.0.1", "0.0.0.0", "::"])("a server that listens on %s tells a client its port", async (hostname) => {
  expect(await responderOf((await placeOf(hostname)).port, "127.0.0.1")).toBe("127.0.0.1");
});

describe.runIf(hasManyLoopbacks)("a response comes from the address that was asked (RFC 8489 §6.3.1.2)", () => {
  test("on a machine with several addresses, one of which cannot be bound", async () => {
    const usable = ["127.0.0.1", "127.0.0.2", "127.0.0.3", ...(hasIpv6 ? ["::1"] : [])];
    const { port } = await placeOf("0.0.0.0", ["192.0.2.1", ...usable]);
    for (const address of usable) expect(await responderOf(port, address)).toBe(address);
  });

  test("also on an IP address that the machine gains later, and the socket of a removed address is closed", async () => {
    const addresses = ["127.0.0.1", "127.0.0.2"];
    const { port } = await placeOf("0.0.0.0", addresses);
    addresses[1] = "127.0.0.3";
    expect(await responderOf(port, "127.0.0.3")).toBe("127.0.0.3");
    expect(await listenStun(port, "127.0.0.2", false)).toMatchObject({ ok: true });
  });

  test("if the port is in use on one address, the server binds it on no address", async () => {
    // No other test uses 127.0.0.4, so the port is free there.
    const { port } = await placeOf("127.0.0.1");
    expect(await listenStun(port, "0.0.0.0", false, machineWith(["127.0.0.4", "127.0.0.1"]))).toMatchObject({
      ok: false,
    });
    expect(await listenStun(port, "127.0.0.4", false)).toMatchObject({ ok: true });
  });
});

test.each(["127.0.0.1", "0.0.0.0"])("on %s, the error for a port in use suggests another port", async (hostname) => {
  const { port } = await placeOf("127.0.0.1");
  expect(await listenStun(port, hostname, false, machineWith(["127.0.0.1"]))).toEqual({
    ok: false,
    error: `No STUN: UDP port ${port} is already in use. Tabs on different networks will need the relay. Choose another port: STUN_PORT=${port + 1}`,
  });
});

test("behind a local proxy, STUN listens on all interfaces, because the proxy forwards no UDP", async () => {
  expect(await placeOf("127.0.0.1", ["127.0.0.1"], true)).toMatchObject({ address: "0.0.0.0" });
});
