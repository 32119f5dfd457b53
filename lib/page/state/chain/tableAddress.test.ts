import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { TxId } from "@/lib/protocol/chain/ids";
import { addressFor, isPlace, type Place, pathOf, placeIn, placeOfLink, placeUrl, queryIn } from "./tableAddress";

const ID = "5a".repeat(32) as TxId;
const TABLE = "/r/7QK4MZ2X";
const places: fc.Arbitrary<Place> = fc.oneof(
  fc.record({ type: fc.constant("block" as const), height: fc.nat() }),
  fc.constant({ type: "transaction" as const, id: ID }),
);
const written = (pathname: string, query: string) => {
  const address = addressFor(pathname, new URLSearchParams(query));
  return [address.pathname, `${address.search}`];
};

describe("the URL of a block or a transaction", () => {
  test("round-trips through formatting and parsing", () => {
    fc.assert(
      fc.property(places, (place) => {
        expect(placeIn(pathOf(place).slice(1).split("/"))).toEqual(place);
        const address = addressFor(TABLE, queryIn(`${TABLE}${pathOf(place)}`, new URLSearchParams("sel=v2")));
        expect([address.pathname, `${address.search}`]).toEqual([`${TABLE}${pathOf(place)}`, "sel=v2"]);
      }),
    );
  });

  test.each([
    ["block/14", { type: "block", height: 14 }],
    ["block/#14.", { type: "block", height: 14 }],
    [`tx/0x${ID.toUpperCase()}/`, { type: "transaction", id: ID }],
    ["block", null],
    ["block/14/15", null],
    ["block/x", null],
    ["tx/5a5a", { type: "beginning", digits: "5a5a" }],
    ["tx/5a5", null],
    [`tx/${ID}5`, null],
    ["seat/1", null],
    ["", null],
  ])("is parsed only if its path is well-formed: %j gives %j", (path, place) =>
    expect(placeIn(path.split("/"))).toEqual(place),
  );

  test("opens the Chain view, and changes to the table's path when the user switches to another view", () => {
    expect(`${queryIn(`${TABLE}/block/14`, new URLSearchParams("sel=b14"))}`).toBe("sel=b14&v=chain&page=b14");
    expect(`${queryIn(TABLE, new URLSearchParams("v=lab"))}`).toBe("v=lab");
    expect(written(`${TABLE}/block/14`, "v=chain&page=b15&sel=b15")).toEqual([`${TABLE}/block/15`, "sel=b15"]);
    expect(written(`${TABLE}/block/14`, "page=b14&sel=b14")).toEqual([TABLE, "page=b14&sel=b14"]);
    expect(written(`${TABLE}/block/14`, "v=chain&page=file")).toEqual([TABLE, "v=chain&page=file"]);
    expect(written("/sandbox", "v=chain&page=b14")).toEqual(["/sandbox", "v=chain&page=b14"]);
  });

  test("is found in a pasted link to the same table", () => {
    const link = `See http://host${TABLE}/block/12#${ID}, please`;
    expect(placeOfLink(link, "7QK4MZ2X")).toEqual({ type: "block", height: 12 });
    expect(placeOfLink(link, "00000000")).toBeNull();
    expect(placeOfLink("12", "7QK4MZ2X")).toBeNull();
  });

  test("includes the network ID, and is distinguished from a link for joining the table", () => {
    const { pathname, hash } = new URL(placeUrl("http://host", "7QK4MZ2X", ID, { type: "block", height: 12 }));
    expect([pathname, hash, isPlace(pathname)]).toEqual([`${TABLE}/block/12`, `#${ID}`, true]);
    expect([TABLE, `${TABLE}/`, `${TABLE}/block`, "/sandbox"].map(isPlace)).toEqual([false, false, false, false]);
  });
});
