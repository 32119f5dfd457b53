import { expect, test } from "vitest";
import type { TxId } from "@/lib/protocol/chain/ids";
import { createSentLog, noteSent, QUEUED_MAX_MS, takeRequest } from "./sentLog";

const [ID, OTHER] = ["a", "b"].map((digit) => digit.repeat(64)) as [TxId, TxId];
const [SMALL, LARGE] = [12, 50_000];
const [isNews, isNoNews] = [() => true, () => false];

test("S38: a new predecessor is worth a second copy, but no third while those may be on their way", () => {
  const log = createSentLog();
  noteSent(log, ID, OTHER, LARGE, 0);
  expect(takeRequest(log, ID, 100, isNews)).toBe(true);
  noteSent(log, ID, OTHER, LARGE, 100);
  expect(takeRequest(log, ID, 200, isNews)).toBe(false);
  expect(takeRequest(log, ID, 100 + QUEUED_MAX_MS, isNews)).toBe(true);
});

test("S38: a copy on an idle link holds back no request, but counts as the first", () => {
  const log = createSentLog();
  noteSent(log, ID, null, SMALL, 0);
  expect(takeRequest(log, ID, 0, isNoNews)).toBe(true);
  noteSent(log, OTHER, null, LARGE, 1_000);
  noteSent(log, ID, null, SMALL, 1_000);
  expect(takeRequest(log, ID, 1_100, isNoNews, true)).toBe(false);
});

test("under light traffic, the log forgets its old copies", () => {
  const log = createSentLog();
  for (let second = 0; second < 100; second++) noteSent(log, `${second}` as TxId, null, SMALL, second * 1_000);
  expect(log.copies.size).toBeLessThanOrEqual(QUEUED_MAX_MS / 1_000);
});
