import { expect, test } from "vitest";
import { PROJECTS, projectsAffectedBy } from "./typeCheck";

const SOURCES = [{ path: "lib/validator/worker/a.ts", text: 'import type { B } from "@/lib/validator/port/b";' }];

test.each([
  ["components/c.tsx", ["tsconfig.json"]],
  ["lib/validator/port/b.ts", ["lib/tsconfig.worker.json", "tsconfig.json"]],
  ["lib/base/d.ts", ["lib/tsconfig.core.json", "tsconfig.json"]],
  ["tsconfig.json", PROJECTS],
])("a change to %s checks the types of %j", (changed, projects) => {
  expect(projectsAffectedBy([changed], SOURCES)).toEqual(projects);
});
