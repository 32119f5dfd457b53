import { expect, onTestFinished, test, vi } from "vitest";
import { explainSilence, SILENCE_MS } from "./silence";

const STUCK = { ready: false, deserted: false, detail: "its peers have pruned" };
const checks = (count: number) => vi.advanceTimersByTimeAsync(count * SILENCE_MS);

function follow(next: () => number | null) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let height = 10;
  const getReadiness = vi.fn().mockResolvedValue({ ready: true });
  const getHead = vi.fn().mockImplementation(async () => ({ header: { height: height++ } }));
  const said: string[] = [];
  explainSilence({ getReadiness, getHead }, next, (line) => said.push(line));
  return { getReadiness, said };
}

test("names the cause of a stuck gateway once for each block that it holds up", async () => {
  let next = 11;
  const { getReadiness, said } = follow(() => next);
  getReadiness.mockResolvedValue(STUCK);
  await checks(9);
  next++;
  await checks(9);
  expect(said).toEqual([11, 12].map((at) => `Waiting for block ${at}: the gateway is not ready: ${STUCK.detail}`));
});

test("says once that --from is beyond a growing chain, also if a proxy hides the readiness route", async () => {
  const { getReadiness, said } = follow(() => 500);
  getReadiness.mockRejectedValue(new Error("not found"));
  await checks(9);
  expect(said).toEqual([expect.stringMatching(/^Waiting for block 500: .* newest block is 11\. .* another table/)]);
});

test("says nothing at the head of an idle table, or about a gateway that is not ready for a moment", async () => {
  const { getReadiness, said } = follow(() => 11);
  getReadiness.mockResolvedValueOnce(STUCK);
  await checks(9);
  expect(said).toEqual([]);
});

test.each([
  ["blocks arrive", () => Date.now()],
  ["a block waits for a slow reader", () => null],
])("makes no request while %s", async (_, next) => {
  const { getReadiness } = follow(next);
  await checks(9);
  expect(getReadiness).not.toHaveBeenCalled();
});
