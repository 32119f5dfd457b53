import { describe, expect, test } from "vitest";
import { fromHex, toHex } from "@/lib/base/bytes";
import { REQUEST_BYTES_MAX, RESPONSE_BYTES_MAX, respondToStun } from "./stunSocket";

const COOKIE = "2112a442";
/** That of the test vectors in RFC 5769. */
const TRANSACTION = "b7e7a701bc34d686fa87dfae";
const ADA = { address: "192.0.2.1", port: 32_853 };

const u16 = (value: number): string => value.toString(16).padStart(4, "0");
const requestOf = (attributes = "", type = "0001", cookie = COOKIE): string =>
  `${type}${u16(attributes.length / 2)}${cookie}${TRANSACTION}${attributes}`;
const answerTo = (request: string, asker = ADA): string | undefined => {
  const response = respondToStun(fromHex(request), asker);
  return response && toHex(response as ReturnType<typeof fromHex>);
};

describe("the response to a STUN Binding request has the client's address", () => {
  // The mapped addresses are those of RFC 5769 §2.2 and §2.3.
  test.each([
    ["192.0.2.1", `0101000c${COOKIE}${TRANSACTION}002000080001a147e112a643`],
    ["::ffff:192.0.2.1", `0101000c${COOKIE}${TRANSACTION}002000080001a147e112a643`],
    [
      "2001:db8:1234:5678:11:2233:4455:6677",
      `01010018${COOKIE}${TRANSACTION}002000140002a1470113a9faa5d3f179bc25f4b5bed2b9d9`,
    ],
  ])("for the address %s", (address, response) => expect(answerTo(requestOf(), { ...ADA, address })).toBe(response));

  test.each([
    ["::1", "00000000000000000000000000000001"],
    ["fe80::7:1%eth0", "fe800000000000000000000000070001"],
    ["2001:db8::", "20010db8000000000000000000000000"],
  ])("for the abbreviated IPv6 address %s", (address, bytes) => {
    const mask = fromHex(`${COOKIE}${TRANSACTION}`);
    const hidden = fromHex((answerTo(requestOf(), { ...ADA, address }) ?? "").slice(-32));
    expect(toHex(hidden.map((byte, at) => byte ^ (mask[at] ?? 0)) as typeof hidden)).toBe(bytes);
  });

  test("even if the request has optional attributes or credentials", () => {
    const software = "80220003616263ff";
    const username = "000600046c6f6c61";
    expect(answerTo(requestOf(software + username))).toBe(answerTo(requestOf()));
  });
});

test("an unknown comprehension-required attribute is listed in the error (RFC 8489 §6.3.1)", () => {
  const changeRequest = "0003000400000006";
  expect(answerTo(requestOf(changeRequest))).toBe(`01110010${COOKIE}${TRANSACTION}0009000400000414000a000200030000`);
});

test("no response has more than a few dozen bytes", () => {
  const many = "00030000".repeat((REQUEST_BYTES_MAX - 20) / 4);
  const ipv6 = { ...ADA, address: "2001:db8::1" };
  expect(answerTo(requestOf(many))?.length).toBe(2 * RESPONSE_BYTES_MAX);
  expect(answerTo(requestOf(), ipv6)?.length).toBeLessThanOrEqual(2 * RESPONSE_BYTES_MAX);
});

test.each<[string, string]>([
  ["an empty datagram", ""],
  ["half a header", requestOf().slice(0, 20)],
  ["a response", requestOf("", "0101")],
  ["an indication", requestOf("", "0011")],
  ["TURN's Allocate", requestOf("", "0003")],
  ["a request of RFC 3489, without the cookie", requestOf("", "0001", "00000000")],
  ["a length that is not the datagram's", `${requestOf()}00000000`],
  ["an attribute longer than the message", requestOf("80220040")],
  ["a datagram of more than 548 bytes", requestOf("80220000".repeat(133))],
  ["a query for the DNS", "abcd01000001000000000000076578616d706c6503636f6d0000010001"],
])("%s gets no response", (_what, request) => expect(answerTo(request)).toBeUndefined());
