/** The page that plays back the trace of another machine. */
import type { Page } from "@playwright/test";

export const bar = (page: Page) => page.getByRole("region", { name: "Replay" });

export async function replay(page: Page, address: string, path: string): Promise<void> {
  await page.goto(address);
  await page.getByLabel("Trace file").setInputFiles(path);
}
