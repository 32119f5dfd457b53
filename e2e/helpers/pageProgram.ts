/** Code of ours that the page does not load by itself, run there, so that a real browser executes it. */
import type { Frame, Page } from "@playwright/test";
import { bundleForPage } from "@/tools/browser/pageBundle";

/** Runs it in the page, as if it stood at the end of the document. */
export async function runInPage(page: Page | Frame, entry: string): Promise<void> {
  await page.evaluate(await bundleForPage(entry));
}

/** Asks a program of ours that runs in a worker of the page, where the validator runs too, and waits for its response. */
export async function askWorker<Question, Reply>(page: Page, entry: string, question: Question): Promise<Reply> {
  const script = await bundleForPage(entry);
  return page.evaluate(
    ([program, asked]) =>
      new Promise<Reply>((resolve, reject) => {
        const worker = new Worker(URL.createObjectURL(new Blob([program], { type: "text/javascript" })));
        worker.onmessage = ({ data }: MessageEvent<Reply>) => resolve(data);
        worker.onerror = ({ message }) => reject(new Error(message));
        worker.postMessage(asked);
      }),
    [script, question] as const,
  );
}
