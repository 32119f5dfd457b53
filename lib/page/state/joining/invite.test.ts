import { describe, expect, test } from "vitest";
import type { BlockId, NetworkId } from "@/lib/protocol/chain/ids";
import { askedBy, askedFor, identityOf, inviteUrl, validateIdentity } from "./invite";

const ID = "ab".repeat(32);

describe("links to a table", () => {
  test.each([
    ["http://h/r/7QK4MZ2X", null, "sit"],
    [`http://h/r/7QK4MZ2X#${ID}`, ID, "sit"],
    [`http://h/r/7QK4MZ2X?watch#${ID}`, ID, "watch"],
    ["http://h/r/7QK4MZ2X?new", null, "another"],
  ] as const)("contain the room code and, if given, the network ID and a join mode: %s", (url, networkId, as) =>
    expect(inviteUrl("http://h", "7QK4MZ2X", networkId, as)).toBe(url),
  );

  test("P34: include the last final block as a trusted checkpoint once the validator set has changed", () => {
    const tip = { height: 140, id: "cd".repeat(32) as BlockId };
    const bare = { networkId: ID as NetworkId, checkpoint: null };
    expect(identityOf({ ...bare, view: { seatedFrom: 1, tip } })).toBe(ID);
    expect(identityOf({ ...bare, view: { seatedFrom: 101, tip } })).toBe(`${ID}.140.${tip.id}`);
  });

  test.each([
    ["reuse the checkpoint that the tab joined with, if the tab has no block yet", 0, 100],
    ["reuse the checkpoint that the tab joined with, if the last known validator set change is older", 40, 100],
    ["use a newer checkpoint than the tab joined with, if the validator set has changed since", 120, 120],
  ])("P34: %s", (_, changed, named) => {
    const at = (height: number) => ({ height, blockId: height.toString(16).padStart(64, "0") as BlockId });
    const tip = { height: changed, id: at(changed).blockId };
    const view = { seatedFrom: changed + 1, tip, ...(changed > 0 && { checkpoint: at(changed) }) };
    const identity = identityOf({ networkId: ID as NetworkId, checkpoint: at(100), view });
    expect(identity).toBe(`${ID}.${named}.${at(named).blockId}`);
  });

  test.each([
    ["join in the default way", "", false, false],
    ["join as a non-voting node", "?watch&v=live", true, false],
    ["join as a new validator", "?v=live&new=", false, true],
    ["join as a non-voting node, despite a trailing period,", "?watch.", true, false],
    ["join as a non-voting node, despite upper case and a stray quote,", "?WATCH%E2%80%9D", true, false],
  ])("%s with the query %j", (_, search, watch, another) => {
    expect(askedFor(search)).toEqual({ watch, another });
  });

  test.each([
    [
      "that point to a block join as a non-voting node",
      "/r/7QK4MZ2X/block/14",
      "",
      false,
      { watch: true, another: false },
    ],
    [
      "that point to a block join as a non-voting node even with ?new",
      "/r/7QK4MZ2X/block/14",
      "?new",
      false,
      { watch: true, another: false },
    ],
    [
      "that point to a block let a validator's tab stay a validator",
      "/r/7QK4MZ2X/block/14",
      "",
      true,
      { watch: false, another: false },
    ],
    ["with ?new join as a new validator", "/r/7QK4MZ2X", "?new", false, { watch: false, another: true }],
  ])("%s", (_, pathname, search, hasSeat, asked) => {
    expect(askedBy({ pathname, search }, hasSeat)).toEqual(asked);
  });

  test.each([
    ["are valid without a network ID", "", undefined],
    ["are valid with a network ID", ID, undefined],
    ["are valid with a network ID and a checkpoint", `${ID}.140.${ID}`, undefined],
    ["are rejected if the network ID is one digit short", ID.slice(1), "got 63 digits, want 64 digits from 0 to f"],
    [
      "are rejected if the network ID has a non-hex digit",
      `x${ID.slice(1)}`,
      `got “x${ID.slice(1)}”, want 64 digits from 0 to f`,
    ],
    ["are rejected if the network ID is a word", "elsewhere", "got “elsewhere”, want 64 digits from 0 to f"],
  ])("%s", (_, identity, error) => expect(validateIdentity(identity)).toBe(error));
});
