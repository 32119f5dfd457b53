import { expect, test } from "vitest";
import { seatsToLink, seatsToOpen } from "./fourAddress";

/** A digit stands for a key, and a dash for a quarter without one. */
const keys = (digits: string) => [...digits].map((it) => (it === "-" ? null : it.repeat(8)));
const STARTED = "ab".repeat(32);

test.each([
  ["a whole address opens its own seats", "4321", "1234", STARTED, "4321"],
  ["an address without seats opens the remembered ones", "----", "2143", STARTED, "2143"],
  ["an address without seats opens the remembered ones of a lobby", "----", "12--", null, "12--"],
  ["a truncated address is completed", "2---", "2143", STARTED, "2143"],
  ["no seat opens twice", "3-1-", "1234", STARTED, "3214"],
  ["a new table gets new keys", "----", null, null, "----"],
  ["a table that has started in ordinary tabs opens in one page", "----", null, STARTED, null],
])("%s", (_, named, four, networkId, opened) => {
  const visited = { networkId, ...(four !== null && { four: keys(four).join(",") }) };
  expect(seatsToOpen(keys(named), visited)).toEqual(opened && keys(opened));
});

test.each([
  ["the remembered seats in their order", "2143", "12345", "2143"],
  ["the validators, if watchers were remembered", "6789", "1234", "1234"],
  ["a key that is gone, if no validator is spare", "1234", "124", "1234"],
  ["the keys of a lobby", "12--", "", "12--"],
])("the table's line leads to %s", (_, four, validators, linked) => {
  const seated = [...validators].map((it) => it.repeat(8));
  expect(seatsToLink(keys(four).join(","), seated)).toEqual(keys(linked));
});
