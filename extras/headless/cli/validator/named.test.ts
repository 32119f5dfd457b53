/** The log names the validators that an event concerns. */
import { expect, test } from "vitest";
import { report } from "@/extras/headless/events";
import { OLDEST_PEER, VERSION } from "@/lib/base/version";
import type { BlockId, PublicKey } from "@/lib/protocol/chain/ids";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { drawn, entered, peerUp, proposed, tableOf, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import { EMPTY_AGENDA } from "@/lib/trace/view";
import type { Session } from "@/lib/validator/session/session";
import { lineOf } from "./lines";

const members = (...names: string[]) =>
  names.map((name) => ({ name, signingKey: hexId(name.charCodeAt(0)) as PublicKey }));

/** The store's view stays at the first validator set, as it does until the next batch arrives. */
function linesOf(...facts: TraceFact[]): string[] {
  const view = { ...viewOf([]), table: { ...tableOf(), validators: members("Ada", "Ben", "Cleo", "Dan") } };
  const handlers = new Map<string, (fact: TraceFact) => void>();
  const session = { store: { getState: () => ({ view }), subscribe() {} }, onEvent: handlers.set.bind(handlers) };
  const lines: string[] = [];
  report(session as unknown as Session, (event) => lines.push(lineOf(event)));
  for (const fact of facts) handlers.get(fact.type)?.(fact);
  return lines;
}

test("a validator set change is logged with the names of the leaving and joining validators, and later lines use the new names", () => {
  const seated = {
    type: "seated",
    from: 9,
    seat: 0,
    validators: members("Ada", "Ben", "Cleo", "Eve"),
    peers: [],
  } as const;
  expect(linesOf(peerUp(3), seated, { type: "accused", seat: 3, height: 9, round: 0 })).toEqual([
    "link to Dan (seat 3) is up",
    expect.stringMatching(
      /^the validators from height 9 are Ada, Ben, Cleo, Eve: Dan \(key 44\w+\) leaves seat 3, Eve \(key 45\w+\) takes seat 3$/,
    ),
    "warning: evidence: Eve (seat 3) signed twice at height 9",
  ]);
});

test("the log warns once about each validator that names a release that is too old", () => {
  const named = (...releases: (string | null)[]): TraceFact => ({
    type: "agenda",
    agenda: { ...EMPTY_AGENDA, releases },
  });
  expect(linesOf(named(VERSION, OLDEST_PEER, null, "unknown"))).toEqual([]);
  expect(linesOf(named(VERSION, "0.9.0"), named(VERSION, null), named(VERSION, "0.8.0", "0.10.0", "10.0.0"))).toEqual([
    `warning: old-release: Ben (seat 1) runs release 0.9.0, want ${OLDEST_PEER} or later; upgrade Roundtable there`,
    expect.stringContaining("Cleo (seat 2) runs release 0.10.0"),
  ]);
});

test.each([
  ["the validator whose VRF commitment is missing", [], 1, " waiting for Ada (seat 0)"],
  ["the proposer whose block is missing", [drawn(2)], 2, " waiting for Cleo (seat 2)"],
  ["no validator if this node has received the proposal", [drawn(2), proposed(2)], 2, ""],
  // The voters had Ada's commitment, which only this node has missed.
  ["no validator if only this node has missed the VRF commitment", [], 2, ""],
] as const)("the log line for a timed-out round names %s", (_, facts, why, named) => {
  const certificate = { type: "nullify", height: 1, round: 0, signers: [1], signatures: [], reasons: [why] } as const;
  const [line] = linesOf(entered(), ...facts, { type: "certified", certificate });
  expect(line?.split(":")[0]).toBe(`round 0 of height 1 failed${named}`);
});

test("the log line for a rejected proposal names the proposer, and the reason if this node knows it", () => {
  const certificate = { type: "nullify", height: 1, round: 0, signers: [1], signatures: [], reasons: [3] } as const;
  const failed = { type: "certified", certificate } as const;
  const cause = { code: "clock-off", detail: "a clock is wrong", blockId: hexId(0x9f) as BlockId };
  const refused = { type: "refused", height: 1, round: 0, ...cause } as const;
  expect([linesOf(entered(), proposed(2), refused, failed), linesOf(entered(), proposed(2), failed)].flat()).toEqual([
    "round 0 of height 1 failed: invalid-proposal (seats 1); the proposal of Cleo (seat 2) was rejected: a clock is wrong",
    // A single voter may be lying.
    "round 0 of height 1 failed: invalid-proposal (seats 1)",
  ]);
  const byTwo: TraceFact = { ...failed, certificate: { ...certificate, signers: [1, 3], reasons: [3, 3] } };
  expect(linesOf(entered(), proposed(2), byTwo)[0]).toContain(
    "other validators rejected the proposal of Cleo (seat 2)",
  );
});

test("a round's proposer is not logged as rejected when another validator proposes the same block out of turn", () => {
  const certificate = { type: "nullify", height: 1, round: 0, signers: [1], signatures: [], reasons: [6] } as const;
  const failed = { type: "certified", certificate } as const;
  const cause = { code: "wrong-proposer", detail: "got a proposal by seat 3", blockId: hexId(0x9f) as BlockId };
  const stray = { type: "refused", height: 1, round: 0, ...cause } as const;
  for (const facts of [
    [stray, proposed(2)],
    [proposed(2), stray],
  ])
    expect(linesOf(entered(), ...facts, failed)).toEqual([expect.not.stringContaining("rejected")]);
  expect(linesOf(entered(), stray, failed)[0]).toContain("; a proposal was rejected: got a proposal by seat 3");
});

test("a validator that recovers from a lost disk logs its progress only when the number of peers that have responded changes", () => {
  const heard = (count: number): TraceFact => ({ type: "mode", mode: { type: "amnesiac", heard: count, needed: 3 } });
  expect(linesOf(heard(1), heard(2), heard(2), heard(3))).toHaveLength(3);
});
