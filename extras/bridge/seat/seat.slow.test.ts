import { expect, test } from "vitest";
import { createTestBridge, depositAt, NO_READING, SEATS, signerOf } from "@/extras/bridge/chain/testing/testBridge";
import { type NewestOutput, NO_OUTPUT, type PortalReading } from "@/extras/bridge/format/view";
import { bindingOf } from "@/extras/ethereum/executor/testing/testTable";
import type { Bytes } from "@/lib/base/bytes";
import { EVM_MAX_TX_BYTES } from "@/lib/protocol/chain/evmParams";
import { createSeat } from "./seat";

async function createSeats(names = SEATS) {
  const bridge = await createTestBridge();
  const seats = names.map((name) =>
    createSeat(signerOf(name), bindingOf(name, bridge.genesis.networkId, signerOf(name).address)),
  );
  const portal: { newest: NewestOutput | null } = { newest: NO_OUTPUT };
  /** One table block a second. Returns all that the seats have sent. */
  function run(seconds: number, read: (from: number, at: number) => PortalReading | null, isLost = false): Bytes[] {
    return Array.from({ length: seconds }, () => {
      const view = bridge.view();
      const payloads = seats.flatMap((seat, at) =>
        seat.next(view, read(view.accepted, at), portal.newest, 1000 * view.tableHeight),
      );
      bridge.order(isLost ? [] : payloads);
      return payloads;
    }).flat();
  }
  return { ...bridge, run, portal };
}

const inboxOf =
  (count: number, data: `0x${string}` = "0x") =>
  (first: number): PortalReading => {
    const length = Math.min(64, count - first);
    return { ...NO_READING, first, deposits: Array.from({ length }, (_, at) => depositAt(first + at, { data })) };
  };

test("B1: validators certify an output that covers 150 deposits, and then send no more bridge messages", async () => {
  const { run, view } = await createSeats();
  run(10, inboxOf(150));
  expect(view().certified.at(-1)?.output.deposits).toBe(150);
  expect(run(40, inboxOf(150))).toEqual([]);
});

test("B1: validators resend lost bridge messages until a deposit is in a certified output", async () => {
  const { run, view } = await createSeats();
  for (let turn = 0; turn < 12; turn++) {
    run(1, inboxOf(1), true);
    run(3, inboxOf(1));
  }
  expect(view().certified.at(-1)?.output.deposits).toBe(1);
});

test("B1: validators' reports of maximum-size deposits stay within the transaction size limit", async () => {
  const { run, view } = await createSeats();
  const sent = run(8, inboxOf(20, `0x${"ff".repeat(16 * 1024)}`));
  expect(Math.max(...sent.map(({ length }) => length))).toBeLessThan(EVM_MAX_TX_BYTES - 1024);
  expect(view().executed).toBe(20);
});

test("B1: a deposit that only one validator's L1 endpoint shows is not executed, and that validator resends its report rarely", async () => {
  const { run, view } = await createSeats();
  const read = (from: number, at: number) => inboxOf(at === 0 ? 3 : 2)(from);
  run(60, read);
  expect(run(60, read)).toHaveLength(2);
  expect(view().executed).toBe(2);
});

test("B2: a removed validator votes for the committee change, so the change succeeds although another member is offline", async () => {
  const { run, seat, order, binding, view } = await createSeats(["a", "b", "d", "e"]);
  order([binding("c")]);
  run(3, () => null);
  seat(["a", "b", "c", "e"]);
  run(3, () => null);
  expect(view().committee).toContain(signerOf("e").address);
});

const FOREIGN: NewestOutput = { number: 1, l2BlockNumber: 0, outputRoot: `0x${"11".repeat(32)}`, hasBlock: false };

test.each<[string, NewestOutput | null]>([
  ["have not yet read the L1 portal contract", null],
  ["see an output on the L1 that is ahead of their chain", { ...FOREIGN, number: 5, hasBlock: null }],
  ["see an output on the L1 that conflicts with their pending output", { ...FOREIGN, hasBlock: null }],
])("B4: validators that %s sign no output, and no deposit is accepted", async (_, newest) => {
  const { run, view, portal } = await createSeats();
  portal.newest = newest;
  run(10, inboxOf(2));
  expect(view()).toMatchObject({ open: { signers: [] }, certified: [], accepted: 0 });
});

test("B4: when the L1's output conflicts with their chain's history, validators stop signing, but still report an L1 freeze", async () => {
  const { run, view, portal } = await createSeats();
  run(10, inboxOf(1));
  const { certified } = view();
  expect(certified.map(({ output }) => output.number)).toEqual([2]);
  portal.newest = FOREIGN;
  expect(run(10, inboxOf(2))).toEqual([]);
  run(3, (from) => ({ ...inboxOf(2)(from), outputNumber: 1, isFrozen: true }));
  expect(view()).toMatchObject({ certified, accepted: 1, isFrozen: true, l1OutputNumber: 0 });
});

test.each([
  ["matches their chain", true],
  ["cannot be compared with their chain", null],
])("B4: validators keep signing if an older L2 output on the L1 %s", async (_, hasBlock) => {
  const { run, view, portal } = await createSeats();
  run(10, inboxOf(1));
  portal.newest = { ...FOREIGN, hasBlock };
  run(10, inboxOf(2));
  expect(view().certified.at(-1)?.output.deposits).toBe(2);
});
