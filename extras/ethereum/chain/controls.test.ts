import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { fromHex } from "@/lib/base/bytes";
import { controlIn, controlPayload } from "./controls";

/** As it stands in the log of a devnet of version 2. */
const STORED =
  "7d0370997970c51812dc3a010c7d01b50e0d17dc79c800000000000000000000000000000000000000000000021e19e0c9bab24000000123456789abcdef";

test("E14: a setBalance command recorded by an earlier devnet still decodes, and encodes to the same bytes", () => {
  const control = controlIn(fromHex(STORED));
  expect(control).toEqual({
    type: "setBalance",
    address: "0x70997970c51812dc3a010c7d01b50e0d17dc79c8",
    balance: 10n ** 22n,
    tag: "0123456789abcdef",
  });
  expect(controlPayload(present(control, "the control"))).toEqual(fromHex(STORED));
});
