import { expect, test } from "vitest";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";

test("P36: a founder whose key file has a new store recovers before it votes", () => {
  const tables = { ...createTestNode().tables, forgot: true };
  const { node } = createTestNode({ tables, isOfKeyFile: true });
  expect(node.core.mode.type).toBe("amnesiac");
});
