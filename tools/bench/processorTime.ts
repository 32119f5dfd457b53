/** Measures the CPU time of a Chromium: the total and, on Linux, the time per kind of thread and the wake-ups. */
import { readdirSync, readFileSync } from "node:fs";
import type { BrowserContext } from "playwright";
import { present } from "@/lib/base/assert";

/** Classifies threads by process type and thread name. Linux truncates names to 15 characters. The first match wins. */
const KINDS = [
  ["workers", /^renderer DedicatedWorker/],
  ["pages", /^renderer main$/],
  ["channels", /^network\.|^renderer (WebRTC|Chrome_ChildIOT)/],
  ["compositing", /^GPU |^renderer Compositor/],
  ["pools", /^renderer /],
  ["browser", /./],
] as const;

type Kind = (typeof KINDS)[number][0];

/** CPU time in milliseconds. Threads that have exited are included only in `all`. */
export type ProcessorTime = { readonly all: number } & Readonly<Partial<Record<Kind, number>>>;

/** Starts measuring. Resolves to a function that returns the CPU time used since the start, divided by `per`. */
export async function countProcessorTime(context: BrowserContext): Promise<(per: number) => Promise<ProcessorTime>> {
  const before = await usedSoFar(context);
  return async (per) => {
    const sums: { all: number } & Partial<Record<Kind, number>> = { all: 0 };
    for (const [id, { kind, ms }] of await usedSoFar(context))
      sums[kind] = (sums[kind] ?? 0) + ms - (before.get(id)?.ms ?? 0);
    for (const [kind, ms] of Object.entries(sums)) sums[kind as Kind] = Math.round((10 * ms) / per) / 10;
    return sums;
  };
}

/** Like {@link countProcessorTime}, for the voluntary context switches of all threads. The count is null except on Linux. */
export async function countWakeUps(context: BrowserContext): Promise<(per: number) => Promise<number | null>> {
  const before = await usedSoFar(context);
  return async (per) => {
    let sum = 0;
    for (const [id, { wakeUps = 0 }] of await usedSoFar(context)) sum += wakeUps - (before.get(id)?.wakeUps ?? 0);
    return process.platform === "linux" ? sum / per : null;
  };
}

type Used = readonly [id: string, { readonly kind: Kind | "all"; readonly ms: number; readonly wakeUps?: number }];

async function usedSoFar(context: BrowserContext): Promise<ReadonlyMap<Used[0], Used[1]>> {
  const session = await present(context.browser(), "the browser").newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  await session.detach();
  return new Map(
    processInfo.flatMap(({ id, type, cpuTime }): Used[] => [
      [`${id}`, { kind: "all", ms: 1_000 * cpuTime }],
      ...threadsOf(id, type),
    ]),
  );
}

const threadsOf = (pid: number, type: string): Used[] =>
  orNone(() => readdirSync(`/proc/${pid}/task`)).flatMap((tid) =>
    orNone((): Used[] => {
      const read = (file: string): string => readFileSync(`/proc/${pid}/task/${tid}/${file}`, "utf8").trim();
      const name = `${type} ${tid === `${pid}` ? "main" : read("comm")}`;
      const [kind] = present(
        KINDS.find(([, pattern]) => pattern.test(name)),
        "a kind of thread",
      );
      const wakeUps = Number(/^voluntary_ctxt_switches:\s*(\d+)/m.exec(read("status"))?.[1]);
      return [[`${pid}/${tid}`, { kind, ms: Number.parseInt(read("schedstat"), 10) / 1e6, wakeUps }]];
    }),
  );

function orNone<T>(read: () => T[]): T[] {
  try {
    return read();
  } catch {
    return []; // This is not Linux, or the thread has just ended.
  }
}
