import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { folded } from "@/lib/page/selectors/textMatch";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { TABLE } from "@/lib/trace/testing/fixtures";
import { block, counted, txId } from "@/lib/trace/testing/samples";
import { manyEvents, numbered, TEST_TABLE } from "@/lib/trace/testing/testFacts";
import type { TraceFact } from "@/lib/trace/trace";
import { matches } from "./eventMatch";
import { NUMBER_KEYS, parseQuery, QUERY_CHARS_MAX, type Term, TYPE_TEXTS } from "./eventQuery";

const SEATS = ["Ada", "Ben", "Quick Otter", "Ben"];
const not = fc.boolean();
const someTerm: fc.Arbitrary<Term> = fc.oneof(
  fc.record({
    key: fc.constant("type" as const),
    not,
    words: fc.subarray([...TYPE_TEXTS], { minLength: 1, maxLength: 3 }),
  }),
  fc.record({ key: fc.constant("ok" as const), not, value: fc.boolean() }),
  fc.record({
    key: fc.constant("text" as const),
    not,
    text: fc.string({ maxLength: 12 }).map((text) => text.replaceAll('"', "")),
  }),
  fc.record({
    key: fc.constantFrom(...NUMBER_KEYS),
    not,
    compare: fc.constant("=" as const),
    numbers: fc.array(fc.nat(), { minLength: 1, maxLength: 3 }),
  }),
  fc.record({
    key: fc.constantFrom(...NUMBER_KEYS),
    not,
    compare: fc.constantFrom(">" as const, ">=" as const, "<" as const, "<=" as const),
    numbers: fc.array(fc.nat(), { minLength: 1, maxLength: 1 }),
  }),
);

describe("an event query", () => {
  test("round-trips through formatting and parsing", () => {
    fc.assert(
      fc.property(fc.array(someTerm, { maxLength: 6 }), (terms) => {
        const typed = formatQuery(terms);
        fc.pre(typed.length <= QUERY_CHARS_MAX);
        expect(parseQuery(typed)).toEqual({ ok: true, value: terms });
      }),
    );
  });

  test("with arbitrary characters is parsed or rejected, and never throws", () => {
    fc.assert(
      fc.property(fc.string({ maxLength: 80 }), (text) => {
        const parsed = parseQuery(text);
        if (parsed.ok) expect(parseQuery(formatQuery(parsed.value))).toEqual(parsed);
        else expect(parsed.error.at + parsed.error.length).toBeLessThanOrEqual(text.length);
      }),
    );
  });

  test.each([
    ["form:v3", 0, "got form:, want one of type: ok: from: to: seat: height: round: seq: bytes:"],
    ["type:attest from:x", 12, "got from:x, want a seat's number or name: 0 Ada, 1 Ben, 2 Quick Otter, 3 Ben"],
    ['from:"Quick', 0, `got from:"Quick, want a seat's number or name: 0 Ada, 1 Ben, 2 Quick Otter, 3 Ben`],
    ["round:>two", 0, "got round:>two, want a number, round:2 or round:>2"],
    ["ok:maybe", 0, "got ok:maybe, want ok:true or ok:false"],
    ["type:atest", 0, "got type:atest, want attest"],
    ['seq:1 "open', 6, 'got "open, want a closing quote'],
    ["round:>1,2", 0, "got round:>1,2, want one number after >"],
  ])("%s is rejected with the error's position and the expected input", (text, at, detail) => {
    expect(parseQuery(text, SEATS)).toMatchObject({ ok: false, error: { at, detail } });
  });

  test.each([
    ...["“final”", "„final“", "«final»", "»final«", "「final」", "'final'", "‘final’", '“final"', "＂final＂"].map(
      (typed) => [typed, '"final"'],
    ),
    ...["Height:2", "HEIGHT:2", "height: 2", "height : 2", "height=2", "height:#2", "ｈｅｉｇｈｔ：２"].map((typed) => [
      typed,
      "height:2",
    ]),
    ["\u200eheight:\u00a02\u200e", "height:2"],
    ["round: > 2 bytes ≥ 1,200", "round:>2 bytes:>=1200"],
    ["height:1,000", "height:1000"],
    ["height: 2, 3, Type: Final, PEERUP", "height:2,3 type:final,peerUp"],
    ["type:“final” OK: True", "type:final ok:true"],
    ["–type:final −“pay ada”", '-type:final -"pay ada"'],
    ["From: “quick  otter”, V0", "from:0,quick otter"],
    ["to:‘Quick Otter’", "to:quick otter"],
    ['"said “no” – twice" it’s', '"said “no” – twice" "it’s"'],
  ])("typed as %s is normalized to %s", (typed, plain) => {
    const parsed = parseQuery(typed, SEATS);
    expect(parsed.ok && formatQuery(parsed.value)).toBe(plain);
  });

  test("reports an error's position in the original input", () => {
    expect(parseQuery("\u200e“a” Round: two", SEATS)).toMatchObject({ ok: false, error: { at: 5, length: 10 } });
  });

  test("finds a name whatever its accents, apostrophes and commas", () => {
    const parsed = parseQuery('from:zoe\u0308,O’Brien,"Levi, Noa"', ["Zo\u00eb", "O'Brien", "Levi, Noa"]);
    expect(parsed).toMatchObject({
      ok: true,
      value: [{ numbers: [], names: ["Zo\u00eb", "O'Brien", "Levi, Noa"].map(folded) }],
    });
  });

  test.each([
    ["from:3", { numbers: [3] }],
    ["from:v3", { numbers: [3] }],
    ["from:Ada", { numbers: [], names: ["ada"] }],
    ['from:"Quick Otter",v0', { numbers: [0], names: ["quick otter"] }],
  ])("with the term %s selects %j", (text, seats) => {
    expect(parseQuery(text, SEATS)).toEqual({ ok: true, value: [{ key: "from", not: false, compare: "=", ...seats }] });
  });
});

describe("filtering events by a query", () => {
  const vote: TraceFact = {
    type: "message",
    kind: "vote",
    of: "attest",
    height: 7,
    round: 3,
    direction: "in",
    peer: "p",
    from: 3,
    to: 0,
    sentAt: null,
    recvAt: 5,
    bytes: 120,
    verified: false,
  };
  const [event] = numbered([vote]);

  test("a name selects the seat that its validator had at the event, also if the validator has left since", () => {
    const then = { ...TABLE, validators: TABLE.validators.map((it, seat) => ({ ...it, name: `Then ${seat}` })) };
    const finds = (text: string) => {
      const parsed = parseQuery(text, ["Then 0", "Then 3", "Then 1", "Then 2"], ["Gone"]);
      return parsed.ok && event !== undefined ? matches(parsed.value, event, then) : "refused";
    };
    expect(['from:"Then 3"', 'from:"Then 2"', "from:Gone", "from:Never"].map(finds)).toEqual([
      true,
      false,
      false,
      "refused",
    ]);
  });

  test.each([
    ["finds", "", true],
    ["finds", "type:attest from:v3 round:>2 ok:false", true],
    ["excludes", "type:attest from:v3 round:>3", false],
    ["finds", "type:vote,status to:0 bytes:>=120 height:7", true],
    ["excludes", "-type:message", false],
    ["excludes", "ok:true", false],
    ["finds", '"refused"', true],
    ["excludes", "nonsense", false],
    ["finds", "seq:1 seat:3", true],
  ])("%s a rejected attestation, given the query '%s'", (_, text, want) => {
    const parsed = parseQuery(text);
    expect(parsed.ok && event !== undefined && matches(parsed.value, event, TEST_TABLE)).toBe(want);
  });

  test.each(["skip", '"votes to skip the round"', '"give up"', "type:nullify"])(
    "finds a vote to give up a round, and no attestation, given the query '%s'",
    (text) => {
      const parsed = parseQuery(text);
      const found = numbered([counted("nullify", 1), counted("attest", 1)]).map(
        (each) => parsed.ok && matches(parsed.value, each, TEST_TABLE),
      );
      expect(found).toEqual([true, false]);
    },
  );

  test("finds a transaction's events by its ID or ID prefix, in any pasted format", () => {
    const [id, other] = [hexId(0x5a), hexId(0x6b)];
    const facts: readonly TraceFact[] = [
      { type: "pooled", count: 2, ids: [txId(0x6b), txId(0x5a)], own: true, sizes: [9, 9] },
      { type: "tx", id: txId(0x5a), status: { type: "pooled", own: true } },
      { type: "final", block: block(4, { txIds: [txId(0x5a)] }), synced: false },
      { type: "tx", id: txId(0x6b), status: { type: "pooled", own: true } },
      { type: "behind", by: 1 },
    ];
    const foundBy = (text: string) => {
      const parsed = parseQuery(text);
      return numbered(facts).flatMap((each) =>
        parsed.ok && matches(parsed.value, each, TEST_TABLE) ? [each.seq] : [],
      );
    };
    for (const spelled of [id, id.toUpperCase(), `0x${id}`, `"${id}"`, id.slice(0, 16)])
      expect([spelled, foundBy(spelled)]).toEqual([spelled, [1, 2, 3]]);
    expect(foundBy(other)).toEqual([1, 4]);
    expect(foundBy(`${id.slice(0, 16)}00`)).toEqual([]);
    // A block lists few of its ids; its height is asked for.
    const placed: Term = { key: "text", not: false, text: hexId(0x7c), height: 4 };
    expect(numbered(facts).filter((each) => matches([placed], each, TEST_TABLE))).toHaveLength(1);
  });

  const errors: readonly TraceFact[] = [
    { type: "fault", id: 1, seat: 2, fault: { type: "delay", delayMs: 200 }, sinceMs: 0, untilMs: 1_000 },
    { type: "healed", id: 1, seat: 2, why: "asked" },
  ];
  test("finds every event by its type", () => {
    for (const each of [...numbered(errors), ...manyEvents(200)]) {
      const parsed = parseQuery(`type:${each.type}`);
      expect([each.type, parsed.ok && matches(parsed.value, each, TEST_TABLE)]).toEqual([each.type, true]);
    }
  });

  test("each event matches either a term or its negation, never both", () => {
    const events = manyEvents(500);
    fc.assert(
      fc.property(someTerm, (term) => {
        for (const each of events)
          expect(matches([term], each, TEST_TABLE)).toBe(!matches([{ ...term, not: !term.not }], each, TEST_TABLE));
      }),
      { numRuns: 30 },
    );
  });
});

/** The query as it is typed; parsing it gives the same terms. */
const formatQuery = (terms: readonly Term[]): string =>
  terms.map((term) => `${term.not ? "-" : ""}${formatTerm(term)}`).join(" ");

function formatTerm(term: Term): string {
  switch (term.key) {
    case "type":
      return `type:${term.words.join(",")}`;
    case "ok":
      return `ok:${term.value}`;
    case "text":
      return `"${term.text}"`;
    default:
      return `${term.key}:${term.compare === "=" ? "" : term.compare}${[...term.numbers, ...(term.names ?? [])].join(",")}`;
  }
}
