/** The inbox against an array of packets. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { PACKET_BYTES_MAX } from "@/lib/network/signaling/relayPacket";
import { createInbox } from "./inbox";

test("an inbox returns its packets in order, and reports at least their size", () => {
  const step = fc.constantFrom<number | "shift" | "clear">(
    13,
    2_046,
    4_094,
    PACKET_BYTES_MAX,
    "shift",
    "shift",
    "clear",
  );
  fc.assert(
    fc.property(fc.array(step, { minLength: 20 }), (steps) => {
      let [reported, model] = [0, [] as Buffer[]];
      const inbox = createInbox((bytes) => {
        reported += bytes;
      });
      for (const [at, each] of steps.entries()) {
        if (typeof each === "number") {
          model.push(Buffer.alloc(each, at));
          inbox.push(Buffer.alloc(each, at));
        } else {
          model = each === "shift" ? model.slice(1) : [];
          inbox[each]();
        }
        expect(inbox.first?.toString("latin1")).toBe(model[0]?.toString("latin1"));
        expect(reported).toBeGreaterThanOrEqual(Buffer.concat(model).length);
        expect(reported === 0).toBe(model.length === 0);
      }
    }),
    { numRuns: 30 },
  );
});

test("tiny packets take little more memory than their size", () => {
  const inbox = createInbox(() => undefined);
  for (let count = 0; count < 5_000; count++) inbox.push(Buffer.alloc(13));
  expect(inbox.bytes).toBeLessThan(5_000 * 18);
});
