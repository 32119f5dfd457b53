/** Which addresses are printed. */
import type { NetworkInterfaceInfo } from "node:os";
import { expect, test } from "vitest";
import { addressLines } from "./address";

const network = (address: string, internal: boolean): NetworkInterfaceInfo => ({
  address,
  internal,
  family: "IPv4",
  netmask: "255.255.255.0",
  mac: "00:00:00:00:00:00",
  cidr: null,
});

test.each(["0.0.0.0", "::", "::0", "0:0:0:0:0:0:0:0"])(
  "a server that listens on %s also prints its LAN address, for phones",
  (every) => {
    const lines = addressLines(every, 3000, { lo: [network("127.0.0.1", true)], eth: [network("10.0.0.7", false)] });
    expect(lines.map((line) => line.trim())).toEqual([
      "http://localhost:3000",
      "http://10.0.0.7:3000  (for phones and other devices on this network)",
      expect.stringContaining("TRUST_PROXY=1"),
    ]);
  },
);

test.each([
  ["127.0.0.1", "http://127.0.0.1:3000"],
  ["table.example", "http://table.example:3000"],
  ["::1", "http://[::1]:3000"],
  ["2001:db8::5", "http://[2001:db8::5]:3000"],
])("a server that listens only on %s prints only the URL %s", (hostname, origin) => {
  expect(addressLines(hostname, 3000, { eth: [network("10.0.0.7", false)] })).toEqual([`  ${origin}`]);
});
