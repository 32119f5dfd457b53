import { expect, test } from "vitest";
import { seatSeenBy } from "@/lib/trace/seating";
import { tableOf, viewOf } from "@/lib/trace/testing/samples";

test("a paused validator that has missed a removal has the seat of its key, or none", () => {
  const host = viewOf([{ type: "seated", from: 2, seat: null, validators: tableOf().validators.slice(1), peers: [] }]);
  expect([0, 3].map((seat) => seatSeenBy(host, viewOf([], { seat })))).toEqual([null, 2]);
});
