import { expect, test } from "vitest";
import { announcementOf, dialableIn, formatAddress, parseAddress } from "./addresses";

test.each([
  ["10.0.0.7:7100", "10.0.0.7"],
  ["ada.example.org:7100", "ada.example.org"],
  ["validator_1:7100", "validator_1"],
  ["[fd00::7]:7100", "fd00::7"],
])("%s is an address", (text, host) => {
  expect(parseAddress(text)).toEqual({ host, port: 7100 });
  expect(formatAddress({ host, port: 7100 })).toBe(text);
});

test.each(["", "ada", ":7100", "ada:", "ada:65536", "fd00::7:7100", "[ada]:7100", "127.1:7100", "tcp://ada:7100"])(
  "%j is no address",
  (text) => expect(parseAddress(text)).toBeNull(),
);

test("an announcement has the form of release 1.0.0, except for addresses with another port", () => {
  const addresses = [
    { host: "10.0.0.7", port: 7100 },
    { host: "fd00::7", port: 7100 },
    { host: "2001:db8::7", port: 7200 },
  ];
  expect(announcementOf(addresses)).toBe("7100 10.0.0.7 fd00::7 [2001:db8::7]:7200");
  expect(dialableIn(announcementOf(addresses), false)).toEqual(addresses);
});

test.each([
  ["a name", "7100 ada.example.org ada.example.org:7100 localhost"],
  ["a port of the system", "22 10.0.0.7 10.0.0.7:1023"],
  ["loopback, however it is written", "7100 127.0.0.9 ::1 0:0:0:0:0:0:0:1 ::ffff:127.0.0.1 ::ffff:7f00:1"],
  ["an unspecified address", "7100 0.0.0.0 :: ::ffff:0.0.0.0"],
  ["a link-local or multicast address", "7100 169.254.0.7 fe80::7 224.0.0.7 ff02::7"],
])("a process on a network does not dial %s for a peer", (_, announcement) => {
  expect(dialableIn(announcement, false)).toEqual([]);
});

test("a process on loopback dials only loopback, and at most eight addresses of one peer", () => {
  expect(dialableIn("7100 10.0.0.7 127.0.0.1", true)).toEqual([{ host: "127.0.0.1", port: 7100 }]);
  const many = Array.from({ length: 20 }, (_, i) => `127.0.0.1:${7100 + i}`);
  expect(dialableIn(`7100 ${many.join(" ")}`, true)).toHaveLength(8);
});
