import { expect, test } from "vitest";
import { whyUnpayable } from "@/extras/bridge/format/unpayable";
import { PASSER } from "@/extras/bridge/portal/passer";
import { withdrawal } from "./actions";

const PORTAL = `0x${"ab".repeat(20)}` as const;

test.each([
  [PORTAL, /never pays a withdrawal to itself/],
  [`0x${"00".repeat(20)}`, /No account/],
  [`0x${"00".repeat(19)}09`, /No account/],
  [PASSER.address, /No account/],
] as const)("B5: a withdrawal to the unpayable L1 address %s is refused with an explanation", (to, words) => {
  expect(whyUnpayable(withdrawal({ to, value: 1n }), PORTAL.toUpperCase())).toMatch(words);
});

test("B5: the check for unpayable recipients accepts ordinary withdrawals, and transactions that are not withdrawals", () => {
  const requests = [
    withdrawal({ to: `0x${"cd".repeat(20)}` }),
    { to: PASSER.address },
    { ...withdrawal({ to: PORTAL }), to: PORTAL },
    {},
  ];
  expect(requests.map((request) => whyUnpayable(request, PORTAL))).toEqual([null, null, null, null]);
});
