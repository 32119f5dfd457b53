import type { Page, TestInfo } from "@playwright/test";
import { expect, test } from "vitest";
import { recordVideos } from "./context";

/** Recording needs Playwright's own build of FFmpeg, which a machine with only a system browser lacks. */
const page = { video: () => ({ saveAs: async () => {}, delete: async () => {} }) } as unknown as Page;

test.each([
  ["off", ""],
  ["on", "passed0 failed0 passed1 failed1 passed2 failed2"],
  ["on-first-retry", "passed1 failed1"],
  ["on-all-retries", "passed1 failed1 passed2 failed2"],
  ["retain-on-failure", "failed0 failed1 failed2"],
  ["retain-on-first-failure", "failed0"],
  ["retain-on-failure-and-retries", "failed0 passed1 failed1 passed2 failed2"],
] as const)("the video mode %s attaches a tab's video to the runs [%s]", async (mode, runs) => {
  const attached: string[] = [];
  for (const retry of [0, 1, 2])
    for (const status of ["passed", "failed"]) {
      const info = { retry, status: "passed", expectedStatus: "passed", attachments: [], outputPath: String };
      const videos = recordVideos({ mode }, info as unknown as TestInfo);
      videos?.add(page);
      info.status = status;
      await videos?.attach();
      if (info.attachments.length > 0) attached.push(status + retry);
    }
  expect(attached.join(" ")).toBe(runs);
});
