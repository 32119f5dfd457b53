import { expect, test } from "vitest";
import { createListeners } from "./listeners";

const neverThrows = (mistake: unknown) => expect.unreachable(String(mistake));

test("listeners receive each event in the order of registration, until they are removed", () => {
  const told: string[] = [];
  const listeners = createListeners<number>(neverThrows);
  const remove = listeners.add((event) => told.push(`a${event}`));
  listeners.add((event) => told.push(`b${event}`));
  listeners.emit(1);
  remove();
  remove();
  listeners.emit(2);
  expect(listeners.size).toBe(1);
  listeners.clear();
  listeners.emit(3);
  expect(told).toEqual(["a1", "b1", "b2"]);
});

test("if a listener throws, the error is reported and the other listeners still receive the event", () => {
  const [reported, told]: [unknown[], string[]] = [[], []];
  const listeners = createListeners<string>((mistake) => reported.push(mistake));
  const mistake = new Error("ours");
  listeners.add(() => {
    throw mistake;
  });
  listeners.add((event) => told.push(event));
  listeners.emit("one");
  listeners.emit("two");
  expect(reported).toEqual([mistake, mistake]);
  expect(told).toEqual(["one", "two"]);
});

test("a listener that is added during an event receives only later events", () => {
  const told: number[] = [];
  const listeners = createListeners<number>(neverThrows);
  const remove = listeners.add(() => {
    remove();
    listeners.add((event) => told.push(event));
  });
  listeners.emit(1);
  listeners.emit(2);
  expect(told).toEqual([2]);
});
