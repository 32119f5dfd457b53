import { expect, test } from "vitest";
import { NAMESPACE_MAX, submissionSchema } from "./schemas";
import { isSubmission } from "./submissions";

const BYTES_MAX = 256 * 1024;
const WRONG = [undefined, null, true, [], {}];

test("the fast validation of submissions accepts exactly the inputs that the schema accepts", () => {
  const contents = [
    ...[...WRONG, 1, "", "0", "0a", "0A", "0g", "0a\n", "0\n"].flatMap((each) => [{ payload: each }, { text: each }]),
    { payload: "0a", text: "a" },
    { text: "a", nonce: 1 },
  ];
  const given = [
    ...[null, "a", 1, [], ["a"]],
    ...[BYTES_MAX, BYTES_MAX + 1].flatMap((bytes) => [{ text: "a".repeat(bytes) }, { payload: "aa".repeat(bytes) }]),
    ...contents.flatMap((content) => [
      ...[...WRONG, "1", -1, 0, 0.5, NAMESPACE_MAX, NAMESPACE_MAX + 1].map((namespace) => ({ ...content, namespace })),
      ...[...WRONG, 1, "", "a", "AA", "aa".repeat(16), "aa".repeat(17)].map((salt) => ({ ...content, salt })),
    ]),
  ];
  expect(given.filter((each) => isSubmission(each) !== submissionSchema.safeParse(each).success)).toEqual([]);
  expect(given.filter(isSubmission).length).toBeGreaterThan(20);
});
