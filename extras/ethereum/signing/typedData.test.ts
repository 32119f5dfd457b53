import { expect, test } from "vitest";
import { typedDataSchema } from "./typedData";

test("typed data with very many wrong fields is refused with one fault", () => {
  const { error } = typedDataSchema.safeParse({ types: { A: Array(200_000).fill({}) }, primaryType: "A" });
  expect(error?.issues).toMatchObject([{ message: "want at most 10000 types and fields" }]);
});
