import { expect, test } from "vitest";
import { readPublicAddress } from "./publicAddress";

test.each([
  ["https://calm-sea.example.com", "https://calm-sea.example.com"],
  [" Calm-Sea.example.com/ ", "https://calm-sea.example.com"],
  ["2027-01-01T10:00:00Z INF |  https://calm-sea.example.com     |", "https://calm-sea.example.com"],
  ["Forwarding  https://a1.example.app -> http://localhost:3000", "https://a1.example.app"],
  ["http://localhost:3000 is at <HTTPS://a1.example.app>.", "https://a1.example.app"],
  ["url=https://a1.example.app", "https://a1.example.app"],
  ["\u200e“https://ada:secret@a1.example.app:8443/r/7QK4MZ2X?watch#00”", "https://a1.example.app:8443"],
  ["http://table.example.org.", "http://table.example.org"],
  ["192.168.1.20:3000", "http://192.168.1.20:3000"],
  ["[2001:db8::1]:3000", "http://[2001:db8::1]:3000"],
  ["  ", null],
])("the pasted text %j gives the public origin %j", (pasted, origin) => {
  expect(readPublicAddress(pasted)).toEqual({ ok: true, value: origin });
});

test.each([
  ["localhost:3000", /only on this device/],
  ["http://127.0.0.1:3000/r/7QK4MZ2X", /only on this device/],
  ["7QK4MZ2X", /such as/],
  ["https://", /such as/],
  ["javascript:alert(1)", /such as/],
  ["tcp://a1.example.app:4000", /such as/],
])("%j is refused as the server's public address, with a reason", (pasted, words) => {
  expect(readPublicAddress(pasted)).toEqual({ ok: false, error: expect.stringMatching(words) });
});
