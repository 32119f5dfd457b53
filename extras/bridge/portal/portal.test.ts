/** Existing chains derive their portal's address and their first state from this code, so these values must never change. */
import { keccak256 } from "ox/Hash";
import { expect, test } from "vitest";
import { PASSER } from "./passer";
import { portalAddress } from "./portal";

test("B2: the portal contract's address for fixed parameters equals the pinned value, in both portal versions", () => {
  const params = { networkId: "11".repeat(32), committee: `0x${"22".repeat(32)}`, deadlineSeconds: 60 } as const;
  expect(portalAddress(params)).toBe("0x16a67c6518def47fba7a3d6fda51ad94d57c302f");
  expect(portalAddress({ ...params, portalVersion: 2 })).toBe("0xd16cd258a3d0358c2152f155454bcfe6f90e9abb");
});

test("the bytecode of the L2 withdrawal contract (Passer) has its pinned hash", () => {
  expect(keccak256(PASSER.code)).toBe("0x1c310bc3385a688401798ff5aed3f2203c803517f821d0694490b3cd8f639057");
});
