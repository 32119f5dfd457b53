import { expect, test } from "vitest";
import type { Bytes } from "@/lib/base/bytes";
import { createTestBridge, depositAt, NO_READING, SEATS, signerOf } from "@/lib/bridge/chain/testing/testBridge";
import { type NewestOutput, NO_OUTPUT, type PortalReading } from "@/lib/bridge/format/view";
import { bindingOf } from "@/lib/evm/executor/testing/testTable";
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

test("B1: seats bind, report, vote, and then send nothing more", async () => {
  const { run, view } = await createSeats();
  run(10, inboxOf(150));
  expect(view().certified.at(-1)?.output.deposits).toBe(150);
  expect(run(40, inboxOf(150))).toEqual([]);
});

test("B1: seats repeat lost messages of every type", async () => {
  const { run, view } = await createSeats();
  for (let turn = 0; turn < 12; turn++) {
    run(1, inboxOf(1), true);
    run(3, inboxOf(1));
  }
  expect(view().certified.at(-1)?.output.deposits).toBe(1);
});

test("B1: reports of the largest deposits fit into a transaction", async () => {
  const { run, view } = await createSeats();
  const sent = run(8, inboxOf(20, `0x${"ff".repeat(16 * 1024)}`));
  expect(Math.max(...sent.map(({ length }) => length))).toBeLessThan(EVM_MAX_TX_BYTES - 1024);
  expect(view().executed).toBe(20);
});

test("B1: a seat whose endpoint invents a deposit changes nothing, and slows down", async () => {
  const { run, view } = await createSeats();
  const read = (from: number, at: number) => inboxOf(at === 0 ? 3 : 2)(from);
  run(60, read);
  expect(run(60, read)).toHaveLength(2);
  expect(view().executed).toBe(2);
});

test("B2: a leaver votes for the handover that one silent member would otherwise block", async () => {
  const { run, seat, order, binding, view } = await createSeats(["a", "b", "d", "e"]);
  order([binding("c")]);
  run(3, () => null);
  seat(["a", "b", "c", "e"]);
  run(3, () => null);
  expect(view().committee).toContain(signerOf("e").address);
});

const FOREIGN: NewestOutput = { number: 1, l2BlockNumber: 0, outputRoot: `0x${"11".repeat(32)}`, hasBlock: false };

test.each<[string, NewestOutput | null]>([
  ["have not read the portal", null],
  ["see a higher output than their chain's", { ...FOREIGN, number: 5, hasBlock: null }],
  ["see another output with the open one's number", { ...FOREIGN, hasBlock: null }],
])("B4: seats that %s sign no output, and report no deposit", async (_, newest) => {
  const { run, view, portal } = await createSeats();
  portal.newest = newest;
  run(10, inboxOf(2));
  expect(view()).toMatchObject({ open: { signers: [] }, certified: [], accepted: 0 });
});

test("B4: a chain that has passed the number of another chain's output signs no more, and ends with the freeze", async () => {
  const { run, view, portal } = await createSeats();
  run(10, inboxOf(1));
  const { certified } = view();
  expect(certified.map(({ output }) => output.number)).toEqual([2]);
  portal.newest = FOREIGN;
  expect(run(10, inboxOf(2))).toEqual([]);
  run(3, (from) => ({ ...inboxOf(2)(from), outputNumber: 1, isFrozen: true }));
  expect(view()).toMatchObject({ certified, accepted: 1, isFrozen: true, l1OutputNumber: 0 });
});

test.each([true, null])("B4: an older output whose hasBlock is %s stops no seat", async (hasBlock) => {
  const { run, view, portal } = await createSeats();
  run(10, inboxOf(1));
  portal.newest = { ...FOREIGN, hasBlock };
  run(10, inboxOf(2));
  expect(view().certified.at(-1)?.output.deposits).toBe(2);
});
