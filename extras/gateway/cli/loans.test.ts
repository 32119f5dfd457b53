/** The web server's record of the connections that it has lent. */
import { expect, test, vi } from "vitest";
import { createLoans, LOANS_MAX, type Loans } from "./loans";

const socket = { destroyed: false } as Parameters<Loans["lend"]>[0];

test("the web server hands at most 1,024 connections to the gateway, and another only after one has closed", () => {
  const [send, onEvent] = [vi.fn(() => true), vi.fn()];
  const loans = createLoans(send);
  for (let id = 1; id <= LOANS_MAX; id++) {
    loans.lend(socket, () => undefined);
    loans.report(id, "taken");
  }
  loans.lend(socket, onEvent);
  expect([send.mock.calls.length, onEvent.mock.calls]).toEqual([LOANS_MAX, [["returned"]]]);
  loans.report(1, "closed");
  loans.lend(socket, onEvent);
  expect(send).toHaveBeenCalledTimes(LOANS_MAX + 1);
});

test("the web server hands a connection to the gateway only after the gateway has acknowledged the previous connection", () => {
  const [send, onEvent] = [vi.fn(() => true), vi.fn()];
  const loans = createLoans(send);
  loans.lend(socket, () => undefined);
  loans.lend(socket, onEvent);
  expect([send.mock.calls.length, onEvent.mock.calls]).toEqual([1, [["returned"]]]);
  loans.report(1, "taken");
  loans.lend(socket, onEvent);
  expect(send).toHaveBeenCalledTimes(2);
});

test("a connection stays with the web server while the gateway is not listening", () => {
  const onEvent = vi.fn();
  const loans = createLoans(() => false);
  loans.lend(socket, onEvent);
  loans.closeAll();
  expect(onEvent.mock.calls).toEqual([["returned"]]);
});
