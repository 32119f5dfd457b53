/**
 * P39, exhaustively: whatever the sender puts into the slots, whatever f seats say, and in whichever order the answers
 * become final, a well-formed envelope opens to its payload and a malformed one is void. The opener and the cryptography
 * are the real ones; the results of public-key operations are cached.
 */
import { expect, test } from "vitest";
import { assert, present } from "@/lib/base/assert";
import { type Bytes, concatBytes, equalBytes, toHex } from "@/lib/base/bytes";
import type { Seat } from "@/lib/protocol/chain/ids";
import { faultyMax, quorum } from "@/lib/protocol/chain/quorum";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { ascii, sha256 } from "@/lib/protocol/crypto/hash";
import { shareAt } from "@/lib/protocol/crypto/shamir";
import { checkEnvelope, open } from "./envelope";
import { createOpener } from "./opener";
import { loadPrimitives, type Primitives } from "./primitives";
import { named, SEALING, type SlotKind, sealedTable, senderOf, shareOffPolynomial } from "./testing/sealedTable";

const PLAIN = { namespace: 7, salt: new Uint8Array(0), payload: ascii("swap") };
const KINDS: readonly SlotKind[] = ["good", "garbled", "inconsistent"];
const real = await loadPrimitives();

test("P39: if the first of four validators is faulty, only correctly sealed transactions decrypt, for any key shares in any order", () => {
  const world = worldOf(4);
  const results = mixes(4).map((kinds) => explore(world.caseOf(kinds, [0]), byTally));
  expect(outcomesOf(results)).toEqual(["inconsistent", "opened", "too-few-shares"]);
});

test("P39: if any one of four validators is faulty, only correctly sealed transactions decrypt", {
  tags: ["long"],
  timeout: 600_000,
}, () => {
  const world = worldOf(4);
  const results = mixes(4).flatMap((kinds) => seats(4).map((seat) => explore(world.caseOf(kinds, [seat]), byTally)));
  expect(results).toHaveLength(324);
  expect(outcomesOf(results)).toEqual(["inconsistent", "opened", "too-few-shares"]);
});

test("P39: if one of four validators lies once, only correctly sealed transactions decrypt, in every order of the key shares", {
  tags: ["long"],
  timeout: 600_000,
}, () => {
  const world = worldOf(4);
  const results = mixes(4).flatMap((kinds) => seats(4).map((seat) => explore(world.caseOf(kinds, [seat]), byLog)));
  expect(outcomesOf(results)).toEqual(["inconsistent", "opened", "too-few-shares"]);
});

/*
 * Seven seats have 2,187 mixes and 21 faulty pairs. Counting treats all seats alike, so it depends only on how many honest
 * and how many faulty seats have each kind of slot: 21 · 6 classes. The first test takes one case of each class, and
 * rotates the seats from class to class. Interpolation does depend on the seats, so the second test takes every mix.
 */
test("P39: if two of seven validators are faulty, only correctly sealed transactions decrypt, for any key shares in any order", {
  tags: ["long"],
  timeout: 900_000,
}, () => {
  const world = worldOf(7);
  const isSorted = (kinds: readonly SlotKind[]) => kinds.join() === kinds.toSorted().join();
  const classes = mixes(7).filter((kinds) => isSorted(kinds.slice(0, 2)) && isSorted(kinds.slice(2)));
  expect(classes).toHaveLength(126);
  const results = classes.map((kinds, turn) => {
    const rotated = seats(7).map((seat) => present(kinds[(seat + turn) % 7], "a kind"));
    const faulty = seats(7).filter((seat) => (seat + turn) % 7 < 2);
    return explore(world.caseOf(rotated, faulty), byTally);
  });
  expect(outcomesOf(results)).toEqual(["inconsistent", "opened", "too-few-shares"]);
});

test("P39: any three of seven key shares decrypt a transaction only if the sender sealed all seven correctly", {
  tags: ["long"],
  timeout: 600_000,
}, () => {
  const { t, sender, committed } = worldOf(7);
  const triples = seats(7).flatMap((c) => seats(c).flatMap((b) => seats(b).map((a) => [a, b, c])));
  expect(triples).toHaveLength(35);
  for (const kinds of mixes(7)) {
    const checked = checkEnvelope(t.p, t.table, sender.withSlots(kinds));
    assert(typeof checked !== "string", "the sender has signed the envelope");
    const opened = triples.map((three) =>
      open(t.p, checked, new Map(three.map((seat) => [seat, committed(kinds, seat)]))),
    );
    expect(opened, kinds.join()).toEqual(triples.map(() => (isWellFormed(kinds) ? PLAIN.payload : null)));
  }
});

/** An answer that can become final, and what it must do to the tally. */
interface Move {
  readonly name: string;
  readonly seat: Seat;
  readonly tx: Transaction;
  readonly isLie: boolean;
  readonly effect: "none" | "answered" | "share";
}

type Case = ReturnType<ReturnType<typeof worldOf>["caseOf"]>;

function worldOf(n: number) {
  const t = sealedTable(cached(real), n);
  const sender = senderOf(t, PLAIN, named("secret"));
  const coefficients = sender.keys.coefficients(faultyMax(n));
  const trueShare = (seat: Seat) => shareAt(sender.seed, coefficients, seat + 1);
  const committed = (kinds: readonly SlotKind[], seat: Seat) =>
    kinds[seat] === "inconsistent" ? shareOffPolynomial(seat) : trueShare(seat);

  function caseOf(kinds: readonly SlotKind[], faulty: readonly Seat[]) {
    const tx = sender.withSlots(kinds);
    const txId = t.idOf(tx);
    const honest = seats(n).filter((seat) => !faulty.includes(seat));
    const move = (name: string, seat: Seat, share: Bytes | null, effect: Move["effect"], signer = seat): Move => ({
      name: `${seat}: ${name}`,
      seat,
      tx: t.answerOf(1, seat, [{ txId, share }], { signer }),
      isLie: faulty.includes(signer),
      effect,
    });
    const honestMove = (seat: Seat) =>
      move(
        "honest",
        seat,
        present(t.entryOf(seat, tx), "an entry").share,
        kinds[seat] === "garbled" ? "answered" : "share",
      );
    // Silence is a move that is never made, and answering twice is two moves. These moves include the honest one, so
    // fewer than f faulty seats need no cases of their own.
    const lies = (seat: Seat, i: number) => [
      move("unfit", seat, null, "answered"),
      move("wrong share", seat, named("wrong share"), "answered"),
      move("another seat's share", seat, committed(kinds, (seat + 1) % n), "answered"),
      // If the slot is garbled, the sender has told the seat this share.
      move("committed share", seat, committed(kinds, seat), "share"),
      ...(kinds[seat] === "inconsistent" ? [move("share on the polynomial", seat, trueShare(seat), "answered")] : []),
      ...honest
        .filter((_, k) => k % faulty.length === i)
        .flatMap((victim) => [
          move("forged unfit", victim, null, "none", seat),
          move("forged share", victim, committed(kinds, victim), "none", seat),
        ]),
    ];
    return {
      n,
      p: t.p,
      table: t.table,
      kinds,
      txId,
      block: t.blockOf(1, [tx]),
      idOf: t.idOf,
      moves: [...honest.map(honestMove), ...faulty.flatMap(lies)],
    };
  }
  return { t, sender, committed, caseOf };
}

/** Names a log. Of the logs with one name, only the first is extended; null excludes a log. */
type Naming = (log: readonly Move[]) => string | null;

/**
 * The opener keeps only two sets of seats for an envelope, so logs that give the same sets have the same future. There
 * are finitely many sets, so the search covers logs of every length. `byLog` does without this argument.
 */
const byTally: Naming = (log) => {
  const { answered, shares } = tallyOf(log);
  return `${[...answered].toSorted()}/${[...shares].toSorted()}`;
};

const byLog: Naming = (log) =>
  log.filter(({ isLie }) => isLie).length > 1 || new Set(log).size < log.length
    ? null
    : log.map(({ name }) => name).join();

const tallyOf = (log: readonly Move[]) => ({
  answered: new Set(log.filter(({ effect }) => effect !== "none").map(({ seat }) => seat)),
  shares: new Set(log.filter(({ effect }) => effect === "share").map(({ seat }) => seat)),
});

/** Tries every move after every log that leaves the envelope waiting. Returns the outcomes that occurred. */
function explore(each: Case, nameOf: Naming): ReadonlySet<string> {
  const outcomes = new Set<string>();
  const seen = new Set([nameOf([])]);
  const logs: (readonly Move[])[] = [[]];
  for (const log of logs) {
    // An envelope waits only while an honest seat has not answered, so silence cannot delay it.
    assert(
      each.moves.some((move) => !move.isLie && !log.includes(move)),
      `${each.kinds} is resolved by honest answers`,
    );
    let reader = readerAfter(each, log);
    for (const move of each.moves) {
      const next = [...log, move];
      const name = nameOf(next);
      if (name === null) continue;
      const outcome = reader(move, next);
      if (outcome !== null) outcomes.add(outcome);
      else if (!seen.has(name)) logs.push(next);
      seen.add(name);
      if (name !== nameOf(log)) reader = readerAfter(each, log);
    }
  }
  return outcomes;
}

/** A function that gives one more answer to an opener that has read `before`, and judges the result. */
function readerAfter({ n, p, table, kinds, txId, block, idOf }: Case, before: readonly Move[]) {
  const opener = createOpener(p, SEALING);
  const add = (moves: readonly Move[]) => {
    const body = moves.map(({ tx }) => tx);
    opener.addAnswers(present(opener.wanted(), "the next height"), body.map(idOf), body);
  };
  let isStarted = false;
  return (move: Move, log: readonly Move[]): string | null => {
    if (!isStarted) {
      opener.addBlock(block, table);
      add(before);
      isStarted = true;
    }
    add([move]);
    const [opening, progress] = [opener.take()[0]?.openings[0], opener.progress(txId)];
    const { answered, shares } = tallyOf(log);
    const check = (isTrue: boolean, fact: string) => {
      if (!isTrue) throw new Error(`Not true for ${kinds} after [${log.map(({ name }) => name).join("; ")}]: ${fact}`);
    };
    check(
      Boolean(opening) === (shares.size > faultyMax(n) || answered.size >= quorum(n)),
      "resolved when the rule says",
    );
    if (!opening) {
      check(progress?.answered === answered.size && progress.shares === shares.size, "the tally is right");
      return null;
    }
    if (isWellFormed(kinds))
      check(opening.state === "opened" && equalBytes(opening.payload, PLAIN.payload), "it opens");
    else check(opening.state === "void", "it is void");
    return opening.state === "void" ? opening.reason : opening.state;
  };
}

function seats(n: number): Seat[] {
  return Array.from({ length: n }, (_, seat) => seat);
}

function mixes(n: number): SlotKind[][] {
  return n === 0 ? [[]] : mixes(n - 1).flatMap((rest) => KINDS.map((kind) => [...rest, kind]));
}

const isWellFormed = (kinds: readonly SlotKind[]) => kinds.every((kind) => kind === "good");
const outcomesOf = (results: readonly ReadonlySet<string>[]) =>
  [...new Set(results.flatMap((set) => [...set]))].toSorted();

function cached(p: Primitives): Primitives {
  function once<Args extends Bytes[], R>(compute: (...args: Args) => R): (...args: Args) => R {
    const known = new Map<string, { readonly value: R }>();
    return (...args) => {
      const key = toHex(sha256(concatBytes(...args)));
      const result = known.get(key) ?? { value: compute(...args) };
      known.set(key, result);
      return result.value;
    };
  }
  const verify = once((key: Bytes, signature: Bytes, bytes: Bytes) => p.verify({ key, signature, bytes }));
  return {
    encryptTo: once(p.encryptTo),
    decryptWith: once(p.decryptWith),
    publicKeyOf: once(p.publicKeyOf),
    sign: once(p.sign),
    verify: ({ key, signature, bytes }) => verify(key, signature, bytes),
  };
}
