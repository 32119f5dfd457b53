import { expect, test } from "vitest";
import { announcementOf, dialableIn, formatAddress, parseAddress } from "./addresses";

test.each([
  ["10.0.0.7:7100", "10.0.0.7"],
  ["ada.example.org:7100", "ada.example.org"],
  ["validator_1:7100", "validator_1"],
  ["[fd00::7]:7100", "fd00::7"],
])("%s is parsed into host and port, and formatted back to the same text", (text, host) => {
  expect(parseAddress(text)).toEqual({ host, port: 7100 });
  expect(formatAddress({ host, port: 7100 })).toBe(text);
});

test.each(["", "ada", ":7100", "ada:", "ada:65536", "fd00::7:7100", "[ada]:7100", "127.1:7100", "tcp://ada:7100"])(
  "%j is refused as a host:port address",
  (text) => expect(parseAddress(text)).toBeNull(),
);

test("a node announces its addresses after its port, and adds a port only to an address whose port differs", () => {
  const addresses = [
    { host: "10.0.0.7", port: 7100 },
    { host: "fd00::7", port: 7100 },
    { host: "2001:db8::7", port: 7200 },
  ];
  expect(announcementOf(addresses)).toBe("7100 10.0.0.7 fd00::7 [2001:db8::7]:7200");
  expect(dialableIn(announcementOf(addresses), false)).toEqual(addresses);
});

test.each([
  ["a host name", "7100 ada.example.org ada.example.org:7100 localhost"],
  ["a port below 1024", "22 10.0.0.7 10.0.0.7:1023"],
  ["a loopback address in any notation", "7100 127.0.0.9 ::1 0:0:0:0:0:0:0:1 ::ffff:127.0.0.1 ::ffff:7f00:1"],
  ["an unspecified address", "7100 0.0.0.0 :: ::ffff:0.0.0.0"],
  ["a link-local or multicast address", "7100 169.254.0.7 fe80::7 224.0.0.7 ff02::7"],
])("a node that is not on loopback does not dial %s that a peer announces", (_, announcement) => {
  expect(dialableIn(announcement, false)).toEqual([]);
});

test("a process on loopback dials only loopback, and at most eight addresses of one peer", () => {
  expect(dialableIn("7100 10.0.0.7 127.0.0.1", true)).toEqual([{ host: "127.0.0.1", port: 7100 }]);
  const many = Array.from({ length: 20 }, (_, i) => `127.0.0.1:${7100 + i}`);
  expect(dialableIn(`7100 ${many.join(" ")}`, true)).toHaveLength(8);
});
