import { expect, test } from "vitest";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";

test("P36: a genesis validator that starts with its key file but an empty store enters recovery mode instead of voting", () => {
  const tables = { ...createTestNode().tables, forgot: true };
  const { node } = createTestNode({ tables, isOfKeyFile: true });
  expect(node.core.mode.type).toBe("amnesiac");
});
