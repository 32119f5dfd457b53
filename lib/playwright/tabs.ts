/** Creates tables on a server, and opens their tabs. */

import { text as textOf } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import type { Page } from "@playwright/test";
import { OWN_HEADERS, requestDirectly } from "@/extras/devnet/control";
import { isLoopback } from "@/lib/base/loopback";
import { createSerialQueue } from "@/lib/base/serialQueue";
import { type Params, PRESETS, type Preset, withSealing } from "@/lib/protocol/chain/params";
import { isHealedBy, isOpen } from "@/lib/scenarios/driver/validator";
import type { ActiveFault, Fault } from "@/lib/trace/fault";
import { isPassing } from "@/lib/trace/texts/userError";
import type { View } from "@/lib/trace/view";
import type { Status } from "@/lib/validator/session/status";
import { inTime, POLL_MS } from "./inTime";
import { load } from "./load";
import { JOIN_MS, type Tab, tabOf, untilLoaded, untilTab } from "./tab";
import { waitingOf } from "./waiting";

/** The fields of `POST /api/rooms`. */
export interface TableOptions {
  /** Default: `fast`, with fewer empty blocks. */
  readonly preset?: Preset;
  /** Overrides parameters of the preset, such as `roundMs`. With 4 to 16 seats, `sealedMax` is 256, and 0 turns sealing off. */
  readonly params?: { readonly [Name in keyof Params]?: unknown };
  /** The genesis version. Every new table has version 3. */
  readonly version?: 3;
  /** Opens the table to programs over HTTP. `open` then also waits until the HTTP API accepts transactions. */
  readonly api?: boolean;
}

/** An empty block costs four tabs a quarter of a second of CPU time, and a transaction does not wait for one. */
export const CALM = { roundMs: 3_000, idleMs: 2_000 };

const NAMES = "Ada Ben Cai Dee Eve Fay Gus Hal Ida Joe Kim Leo Mia Ned Oda Pia".split(" ");

/** The name of a test's tab, by the number of tabs before it. */
export const nameAt = (index: number): string => NAMES[index] ?? `Tab ${index + 1}`;

/** A server on another machine may need the proxy that the test's `fetch` follows. That proxy cannot reach this machine's loopback. */
async function ask(url: string, body?: object, signal?: AbortSignal) {
  if (url.startsWith("http:") && isLoopback(new URL(url).hostname)) {
    const response = await requestDirectly(url, body, signal);
    return { status: response.statusCode, text: await textOf(response) };
  }
  const sent = body && { method: "POST", body: JSON.stringify(body) };
  const response = await fetch(url, { headers: OWN_HEADERS, signal: signal ?? null, ...sent });
  return { status: response.status, text: await response.text() };
}

/** The server adds no `sealedMax`, so the fixture does, as the web UI and a devnet do. The server checks the parameters. */
export function withDefaultSealing(seats: number, options: TableOptions = {}): TableOptions {
  const { sealedMax } = withSealing({ ...PRESETS.fast, ...options.params } as Params, seats);
  return { ...options, params: { ...options.params, sealedMax } };
}

/** Resolves to the table's code. */
export async function createTable(origin: string, options: TableOptions & { seats?: number } = {}): Promise<string> {
  const wanted = options.preset ? options : { ...options, preset: "fast", params: { ...CALM, ...options.params } };
  const { status, text } = await ask(`${origin}/api/rooms`, wanted).catch((cause: unknown) => {
    throw new Error(`The Roundtable server at ${origin} does not respond.`, { cause });
  });
  if (status !== 201) throw new Error(`The server did not create the table: ${status} ${text}`);
  return JSON.parse(text).code;
}

/** Waits until the server's gateway follows the table, and runs its Ethereum chain if it has one. */
export async function untilServed(origin: string, code: string, { params }: TableOptions): Promise<void> {
  const endMs = performance.now() + JOIN_MS;
  for (;;) {
    const { status, text } = await ask(`${origin}/api/v1/ready?table=${code}`, undefined, AbortSignal.timeout(JOIN_MS));
    // A gateway that has archived every block refuses only for reasons that a test has chosen, such as `submitters`.
    if (status === 200 || (params?.evm === undefined && text.includes('"archived":true'))) return;
    if (performance.now() > endMs)
      throw new Error(`The table's HTTP API is not ready after ${JOIN_MS} ms: ${status} ${text}`);
    // Each request counts against the rate limit that the test's app needs.
    await setTimeout(5 * POLL_MS);
  }
}

export async function visit({ page }: Tab, link: string): Promise<void> {
  await load(page, () => page.goto(link));
  await untilLoaded(page);
}

/** Makes a tab of a new page. Its calls resolve only when `status()`, which is updated in batches, shows their effect. */
export async function namedTab(page: Page, name: string, code: string, table: readonly Tab[]): Promise<Tab> {
  await prepare(page, name, code);
  const tab = tabOf(page, name, (next) => prepare(next, name, code));
  const { pause, resume, heal, inject, reload, reopen } = tab;
  const untilNot = (state: string, ...roles: readonly Status["role"][]) =>
    untilTab(tab.page, state, async () => !roles.includes((await tab.status()).role));
  const untilPaused = () => untilNot("paused", "validating", "observing", "listening", "amnesiac");
  const untilResumed = () => untilNot("resumed", "paused");
  const untilBack = () => untilTab(tab.page, "back at its table", () => isBack(tab, table));
  const untilEnded = (fault: ActiveFault) =>
    untilTab(tab.page, "healed", async () => !(await tab.view()).faults.some((it) => isHealedBy(fault, it)));
  // A resume or a heal must not overtake a pause, or the wait for it.
  const inTurn = createSerialQueue();
  const pauses: ActiveFault[] = [];
  const waiting: Partial<Tab> = {
    pause: () => inTurn(() => pause().then(untilPaused)),
    resume: () => inTurn(() => resume().then(untilResumed)),
    reload: () => reload().then(untilBack),
    reopen: () => reopen().then(untilBack),
    heal: (only) =>
      inTurn(async () => {
        await heal(only);
        if (only === undefined || only === "pause") await untilResumed();
        else for (const ended of pauses.filter((it) => isHealedBy(only, it))) await untilEnded(ended);
      }),
    inject: (fault) =>
      inTurn(async () => {
        const active = await inject(fault);
        if (fault.type !== "pause") return active;
        pauses.push(active);
        await untilPaused();
        return active;
      }),
  };
  return Object.assign(tab, waiting);
}

/** P17: a validator that has restarted listens to some others before it votes. They may be paused, closed or cut off. */
async function isBack(tab: Tab, table: readonly Tab[]): Promise<boolean> {
  const view = await tab.view();
  const { table: known, mode, seat: own } = view;
  const { role, trouble } = await tab.status();
  // A test may have blocked the server or WebRTC, and the tab then hears nobody. A tab that was only refused a seat
  // goes on to join as an observer.
  if (trouble !== null) return !isPassing({ trouble, room: null, view });
  if (known === null || mode.type === "waiting" || role === "joining") return false;
  if (mode.type !== "listening") return true;
  const others = table.filter((other) => other !== tab && isOpen(other));
  const cutsOff = (fault: Fault): boolean =>
    fault.type === "cut" ? fault.seats.some((seat) => seat === own) : fault.type === "loss";
  const respondsTo = ({ mode: { type }, seat, faults }: View): boolean =>
    (type === "validating" || type === "listening") && !faults.some((it) => it.seat === seat && cutsOff(it.fault));
  const answering = await Promise.all(others.map((other) => inTime(other.view()).then(respondsTo, () => false)));
  return answering.filter(Boolean).length < mode.needed;
}

/** The tab has its name at the table too, so that pages, traces and messages agree. */
async function prepare(page: Page, name: string, code: string): Promise<void> {
  // Animations would take more CPU time than the validator.
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.addInitScript(
    (items) => {
      if (!location.pathname.startsWith("/r/")) return;
      for (const [key, value] of items) if (sessionStorage.getItem(key) === null) sessionStorage.setItem(key, value);
    },
    // The second item spares the tab the lobby, which no test sees.
    [
      [`roundtable/name/${code}`, name],
      [`roundtable/scripted/${code}`, "true"],
    ] as const,
  );
}

/** @throws Error with what the tabs are waiting for, if one of them does not reach any of these roles in time */
export async function untilRole(tabs: readonly Tab[], ...roles: readonly Status["role"][]): Promise<void> {
  const hasRole = (wanted: readonly string[]) =>
    // A test may press a key next, so the page must have replaced its placeholder.
    wanted.includes(window.roundtable?.status().role ?? "") && document.querySelector("[data-scripted-wait]") === null;
  const state = roles.join(" or ");
  try {
    await Promise.all(tabs.map(({ page }) => untilTab(page, state, () => page.evaluate(hasRole, roles))));
  } catch (cause) {
    throw new Error(`Not every tab is ${state}.\n\n${await waitingOf(tabs)}`, { cause });
  }
}
