import { describe, expect, test } from "vitest";
import { isSame, sharedViewOf, sharedViewUrl } from "./sharedView";

const ID = "5a".repeat(32);
const urlOf = (sight: string) => sharedViewUrl("http://h", "7QK4MZ2X", ID, sight);

describe("a view that a user shares with others", () => {
  test("includes the open panel and the selected item, but no tab-local URL parameters", () => {
    expect(sharedViewOf(new URLSearchParams("new=&v=timeline&at=12&sel=r3.1"))).toBe("v=timeline&sel=r3.1");
    expect(sharedViewOf(new URLSearchParams("watch&v=events&sel=m12"))).toBe("v=events");
    expect(sharedViewOf(new URLSearchParams("sel=<b>"))).toBe("");
  });

  test("has a link that opens the table without joining as a validator", () => {
    expect(urlOf("")).toBe(`http://h/r/7QK4MZ2X?watch#${ID}`);
    expect(urlOf("v=timeline&sel=r3.1")).toBe(`http://h/r/7QK4MZ2X?watch&v=timeline&sel=r3.1#${ID}`);
    expect(urlOf("v=chain&page=b3&sel=b3")).toBe(`http://h/r/7QK4MZ2X/block/3?sel=b3#${ID}`);
  });

  test("identifies its owner by validator key, or by name if there is no key", () => {
    const [ada, ben] = [
      { name: "Ada", seatKey: "a" as never },
      { name: "Ben", seatKey: null },
    ];
    expect([isSame(ada, { ...ada, name: "Ada 2" }), isSame(ben, ben), isSame(ada, ben), isSame(ben, ada)]).toEqual([
      true,
      true,
      false,
      false,
    ]);
  });
});
