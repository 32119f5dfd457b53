import { expect, test } from "vitest";
import { reasonFor } from "./reasons";

test.each([
  [1, /own signature is the quorum/, /needs 1 too/, /or fork it/, /only while its validator runs/],
  [3, /all 3/, /votes of 3 of 3.+needs 3 too/, /one liar can stop it.+ 3 liars/, /If 1 of 3 .+With 2, just 1 liar /],
  [4, /3 among 4 share at least 2.+at most 1 lies/, /1 liar.+2 of the 3/, /One liar.+ 2 liars/, /2 of 4.+blocks\.$/],
  [7, /5 among 7 share at least 3.+at most 2 lie,/, /2 liars.+4 of the 5/, /Up to 2.+ 3 liars/, /3 of 7.+4, just 1 /],
  [30, /21 among 30 share at least 12.+most 9/, /9 liars.+18 of the 21/, /Up to 9.+ 12 liars/, /15 of 30.+16, just 2/],
])("the help texts about quorums state the thresholds for a validator set of size %i", (n, ...wanted) => {
  const texts = (["quorum", "giveUp", "liar", "wait"] as const).map((topic) => reasonFor(topic, n).text);
  expect(texts).toEqual(wanted.map((it) => expect.stringMatching(it)));
});
