/** A certificate needs a quorum, and a snapshot cannot be forged. executor.slow.test.ts has the other cases. */
import { describe, expect, test } from "vitest";
import { expectSyncDespite, startTable } from "./testing/scenarios";

describe("E17: state certificates", () => {
  test("an Ethereum state is certified once three of four validators run, but not with two validators and a non-validator", async () => {
    const table = await startTable({}, {}, ["a", "b", "observer"]);
    await table.pay(4);
    expect(table.status("a")).toMatchObject({ certified: null, keepFrom: 0 });
    table.start("c");
    table.wait(2_000);
    for (const name of table.nodes.keys()) expect(table.status(name).certified?.tableHeight).toBe(4);
  });
});

describe("E18: snapshots", () => {
  test("a new node syncs although three of four peers respond with false snapshot chunks", async () => {
    await expectSyncDespite((values) => values.map((value) => value.with(0, 1)));
  });

  test("a node loads a state that f + 1 validators have signed, but reports it as certified only once a quorum has signed", async () => {
    const table = await startTable({}, {}, ["a", "b"]);
    await table.pay(4);
    const { storage } = table.start("observer", { first: 5 });
    table.wait(3_000);
    expect(table.status("observer")).toMatchObject({ waiting: null, certified: null });
    table.start("c", { first: 5 });
    table.wait(3_000);
    table.nodes.clear();
    table.start("observer", { storage });
    table.wait(250);
    expect(table.status("observer").certified?.signers).toHaveLength(3);
  });
});
