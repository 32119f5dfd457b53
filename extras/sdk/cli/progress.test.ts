import { expect, test } from "vitest";
import { createProgress } from "./progress";

function drawn(out: boolean, err: boolean): string {
  let text = "";
  const stderr = { isTTY: err, write: (more: string) => (text += more) };
  let nowMs = 0;
  const progress = createProgress({ stdout: { isTTY: out }, stderr }, () => nowMs);
  progress.show(0.5, "5 accepted");
  nowMs = 50;
  progress.show(0.6, "too soon");
  nowMs = 150;
  progress.show(null, "9 accepted");
  progress.end();
  return text;
}

test("the progress bar is drawn only if stderr is a terminal and stdout is not", () => {
  const clear = "\r\u001b[K";
  expect(drawn(false, true)).toBe(`${clear}[###############...............] 5 accepted${clear}9 accepted${clear}`);
  expect([drawn(true, true), drawn(false, false), drawn(true, false)]).toEqual(["", "", ""]);
});
