import { expect, test } from "vitest";
import { workersFor } from "./workers";

test.each([
  ["one CPU and little memory", 1, "", 1, [1, 1, 1]],
  ["two CPUs", 2, "max 100000\n", 16, [2, 2, 2]],
  ["a container with two of many CPUs", 64, "200000 100000\n", 256, [2, 2, 2]],
  ["many CPUs and little memory", 16, "", 6, [4, 4, 3]],
  ["a large machine", 16, "", 64, [16, 4, 4]],
])("the number of test workers fits the CPU and memory limits, given %s", (_, cpus, cpuMax, gibibytes, wanted) => {
  const { vitest, playwright, stories } = workersFor({ cpus, cpuMax, bytes: gibibytes * 1024 ** 3 });
  expect([vitest, playwright, stories]).toEqual(wanted);
});
