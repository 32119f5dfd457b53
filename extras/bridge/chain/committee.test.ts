import { expect, test } from "vitest";
import { committeeHash } from "@/extras/bridge/format/output";
import { ZERO_ADDRESS, ZERO_HASH } from "@/extras/bridge/format/parts";
import { present } from "@/lib/base/assert";
import { createBoundBridge, createTestBridge, SEATS, signerOf } from "./testing/testBridge";

const addressesOf = (names: readonly string[]) => names.map((name) => signerOf(name).address);

test("B2: a validator can register only one bridge key, which it must own and which no other validator has registered", async () => {
  const { order, binding, view } = await createTestBridge();
  order([binding("a"), binding("a", "second"), binding("b", "a"), binding("e")]);
  order([binding("c", "thief", signerOf("c").address)]);
  expect(view().seats.map(({ address }) => address)).toEqual([signerOf("a").address, null, null, null]);
  expect(view().portal).toBeNull();
});

test("B2: a validator that registers no bridge key delays the first committee by 30 seconds, and can join the committee later", async () => {
  const { order, binding, vote, view } = await createTestBridge();
  const bound = ["a", "b", "d"];
  order(bound.map((name) => binding(name)));
  for (let second = 1; second < 30; second++) order();
  expect(view().portal).toBeNull();
  order();
  expect(view().committee).toEqual(addressesOf(SEATS).with(2, ZERO_ADDRESS));
  order([...bound.map((name) => vote(name)), binding("c")]);
  order(bound.map((name) => vote(name)));
  expect(view().committee).toEqual(addressesOf(SEATS));
});

test("B4: an L2 output is certified only when a quorum of distinct committee members has voted for exactly that output", async () => {
  const { order, binding, vote, view } = await createTestBridge();
  order(SEATS.map((name) => binding(name)));
  const { output } = present(view().open, "the first output");
  order([vote("d"), vote("d"), vote("stranger"), vote("a", { ...output, outputRoot: ZERO_HASH }), vote("b")]);
  expect(view().certified).toEqual([]);
  order([vote("c")]);
  expect(view()).toMatchObject({ open: null, certified: [{ output, signers: addressesOf(["b", "c", "d"]) }] });
});

test("B2: the old bridge committee signs a committee change, and nodes keep the signatures until a quorum has seen the change on the L1", async () => {
  const { order, binding, vote, report, seat, view } = await createBoundBridge();
  const sets = [
    ["a", "b", "c", "e"],
    ["a", "b", "f", "e"],
  ];
  let members = SEATS;
  for (const [at, next] of sets.entries()) {
    const newcomer = at === 0 ? "e" : "f";
    seat(next);
    const { settledFrom, tableHeight } = view();
    order([binding(newcomer)]);
    order(["a", "b", newcomer].map((name) => vote(name)));
    expect(view()).toMatchObject({ committee: addressesOf(members), settledFrom });
    order([vote(at === 0 ? "d" : "c")]);
    expect(view()).toMatchObject({ committee: addressesOf(next), settledFrom: tableHeight + 1 });
    members = next;
  }
  const handedTo = () => view().certified.map(({ output }) => output.nextCommittee);
  const hashes = sets.map((names) => committeeHash(addressesOf(names)));
  order(["a", "b"].map((name) => report(name, { outputNumber: 3 })));
  expect(handedTo()).toEqual(hashes);
  order([report("e", { outputNumber: 2 })]);
  expect(handedTo()).toEqual(hashes.slice(1));
});

test("B2: an amendment that keeps the same validators starts no change of the bridge committee", async () => {
  const { seat, view } = await createBoundBridge();
  seat(SEATS);
  expect(view()).toMatchObject({ open: null, settledFrom: view().tableHeight + 1 });
});
