import { describe, expect, test } from "vitest";
import type { BlockId, NetworkId } from "@/lib/protocol/chain/ids";
import { askedBy, askedFor, identityFault, identityOf, inviteUrl } from "./invite";

const ID = "ab".repeat(32);

describe("links to a table", () => {
  test.each([
    ["http://h/r/7QK4MZ2X", null, "sit"],
    [`http://h/r/7QK4MZ2X#${ID}`, ID, "sit"],
    [`http://h/r/7QK4MZ2X?watch#${ID}`, ID, "watch"],
    ["http://h/r/7QK4MZ2X?new", null, "another"],
  ] as const)("are built from the room code, the network ID and the way of joining: %s", (url, networkId, as) =>
    expect(inviteUrl("http://h", "7QK4MZ2X", networkId, as)).toBe(url),
  );

  test("P34: name the last final block once the validators have changed", () => {
    const tip = { height: 140, id: "cd".repeat(32) as BlockId };
    const bare = { networkId: ID as NetworkId, checkpoint: null };
    expect(identityOf({ ...bare, view: { seatedFrom: 1, tip } })).toBe(ID);
    expect(identityOf({ ...bare, view: { seatedFrom: 101, tip } })).toBe(`${ID}.140.${tip.id}`);
  });

  test.each([
    ["has no block", 0, 100],
    ["knows only an earlier set change", 40, 100],
    ["knows a later set change", 120, 120],
  ])("P34: have a checkpoint no older than the join link's if the tab %s", (_, changed, named) => {
    const at = (height: number) => ({ height, blockId: height.toString(16).padStart(64, "0") as BlockId });
    const tip = { height: changed, id: at(changed).blockId };
    const view = { seatedFrom: changed + 1, tip, ...(changed > 0 && { checkpoint: at(changed) }) };
    const identity = identityOf({ networkId: ID as NetworkId, checkpoint: at(100), view });
    expect(identity).toBe(`${ID}.${named}.${at(named).blockId}`);
  });

  test.each([
    ["", false, false],
    ["?watch&v=live", true, false],
    ["?v=live&new=", false, true],
    ["?watch.", true, false],
    ["?WATCH%E2%80%9D", true, false],
  ])("the query %j requests observer mode: %s, a new seat: %s", (search, watch, another) => {
    expect(askedFor(search)).toEqual({ watch, another });
  });

  test.each([
    ["/r/7QK4MZ2X/block/14", "", false, { watch: true, another: false }],
    ["/r/7QK4MZ2X/block/14", "?new", false, { watch: true, another: false }],
    ["/r/7QK4MZ2X/block/14", "", true, { watch: false, another: false }],
    ["/r/7QK4MZ2X", "?new", false, { watch: false, another: true }],
  ])(
    "open a block's page as an observer unless the tab has a seat (URL: %s%s, has a seat: %s)",
    (pathname, search, hasSeat, asked) => {
      expect(askedBy({ pathname, search }, hasSeat)).toEqual(asked);
    },
  );

  test.each([
    ["", undefined],
    [ID, undefined],
    [`${ID}.140.${ID}`, undefined],
    [ID.slice(1), "got 63 digits, want 64 digits from 0 to f"],
    [`x${ID.slice(1)}`, `got “x${ID.slice(1)}”, want 64 digits from 0 to f`],
    ["elsewhere", "got “elsewhere”, want 64 digits from 0 to f"],
  ])("validating the network ID %j gives %j", (identity, fault) => expect(identityFault(identity)).toBe(fault));
});
