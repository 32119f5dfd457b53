import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { transactionOf } from "@/lib/client/arguments";
import { submissionOf } from "./submit";

test("bytes of another realm, such as TextEncoder's under jsdom, are a payload and a salt", () => {
  const foreign: Uint8Array = runInNewContext("Uint8Array.of(1, 2)");
  const own = Uint8Array.of(1, 2);
  expect(transactionOf(submissionOf(foreign))).toStrictEqual(transactionOf({ payload: own }));
  expect(transactionOf({ payload: "a", salt: foreign })).toStrictEqual(transactionOf({ payload: "a", salt: own }));
});
