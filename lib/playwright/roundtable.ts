/** The fixture `roundtable`: all that one test has started, and its report if the test fails. */

import type { BrowserContext, TestInfo } from "@playwright/test";
import { type Devnet, type EvmDevnet, type Launched, launchDevnet } from "@/extras/devnet/devnet";
import type { DevnetOptions } from "@/extras/devnet/options";
import { countOf } from "@/lib/base/format";
import { createSerialQueue } from "@/lib/base/serialQueue";
import { quorum } from "@/lib/protocol/chain/quorum";
import type { FailedRound, FailRoundOptions } from "@/lib/scenarios/driver/failDuring";
import { failRound, type RoundStep } from "@/lib/scenarios/driver/failRound";
import type { Round } from "@/lib/scenarios/driver/rounds";
import { isOpen, partition, type Several, type Validator } from "@/lib/scenarios/driver/validator";
import type { RoundtableApi } from "@/lib/validator/session/api";
import type { Status } from "@/lib/validator/session/status";
import { healDevnet, readyDevnet, sharedDevnets } from "./devnets";
import { tables } from "./matchers";
import { reportFailure } from "./report";
import type { Server } from "./server";
import { DEVNET_TITLES, type Titles, validatorTitles, withSteps } from "./steps";
import { JOIN_MS, type Tab, untilTab } from "./tab";
import {
  createTable,
  nameAt,
  namedTab,
  type TableOptions,
  untilRole,
  untilServed,
  visit,
  withDefaultSealing,
} from "./tabs";
import { isTab, waitingOf } from "./waiting";

type AtTable = Validator | Pick<Devnet, "validators">;

export interface Roundtable {
  /** Creates a table, and opens a tab for each seat. Resolves when all of them validate. */
  open<Seats extends number>(seats: Seats, options?: TableOptions): Promise<Several<Tab, Seats>>;
  /** Opens one more tab at the table of a tab, or of a devnet. It observes, since all seats are taken. */
  watch(table: Tab | Pick<Devnet, "link" | "code">): Promise<Tab>;
  /** Opens a latecomer's tab, and has the running validators approve a new seat for it. Resolves when it validates. The running validators must be a quorum of the larger table, so a table of four needs all four. If the test has several tables, pass a tab of one. */
  join(table?: Tab): Promise<Tab>;
  /** Makes one round fail at the step `"commit"`, `"propose"` or `"sign"`, and resolves to that round. With `during`, the round fails while the transaction of that action waits. Rejects with the cause if no round fails for that reason. If the test has several tables, pass a validator or a devnet before the options. Without options, the result is a plain `Round`. */
  failRound(step: RoundStep, options: FailRoundOptions): Promise<FailedRound>;
  failRound(step: RoundStep, table: AtTable, options: FailRoundOptions): Promise<FailedRound>;
  failRound(step: RoundStep, table?: AtTable): Promise<Round>;
  /** Starts a devnet for this test: validators without a browser, and a gateway. */
  devnet<Seats extends number = 4, HasEvm extends boolean = false>(
    options?: DevnetOptions<Seats, HasEvm>,
  ): Promise<HasEvm extends true ? EvmDevnet<Seats> : Devnet<Seats>>;
  /** Leaves each validator only the links within its group, in place of an earlier partition. Observers stay with the first group. */
  partition(...groups: readonly (readonly Validator[])[]): Promise<void>;
  /** Ends all faults of the tabs and devnets that this test has started, and of the fixture `devnet`. */
  heal(): Promise<void>;
  /** Resolves to the origin of the server of `open`. */
  url(): Promise<string>;
}

interface Surroundings {
  readonly context: BrowserContext;
  readonly info: TestInfo;
  readonly server: Server;
}

export async function withRoundtable(
  { context, info, server }: Surroundings,
  use: (roundtable: Roundtable) => Promise<void>,
): Promise<void> {
  const validators: Validator[] = [];
  const devnets: Launched[] = [];
  const apart = timeApart(info);
  const opened: Tab[][] = [];
  /** The tables that the server's gateway follows. */
  const served: Status[] = [];
  /** Two latecomers cannot get the same new seat. */
  const inTurn = createSerialQueue();
  let tabs = 0;

  async function addTab(link: string, code: string, table: Tab[]): Promise<Tab> {
    const name = nameAt(tabs++);
    const tab = await namedTab(await context.newPage(), name, code, table);
    Object.assign(tab, { reload: apart(tab.reload), reopen: apart(tab.reopen) });
    validators.push(withSteps(tab, validatorTitles(tab)));
    table.push(tab);
    tables.set(tab, table);
    await visit(tab, link);
    return tab;
  }
  async function open(seats: number, options?: TableOptions): Promise<Tab[]> {
    const origin = await server.url();
    const code = await createTable(origin, { ...withDefaultSealing(seats, options), seats });
    const table: Tab[] = [];
    opened.push(table);
    while (table.length < seats) await addTab(`${origin}/r/${code}?new`, code, table);
    await untilRole(table, "validating");
    if (options?.api) {
      served.push(await (table[0] as Tab).status());
      await untilServed(origin, code, options);
    }
    return [...table];
  }
  async function watch(at: Parameters<Roundtable["watch"]>[0]): Promise<Tab> {
    const code = "page" in at ? (await at.status()).room : at.code;
    const { origin, hash } = new URL("page" in at ? at.page.url() : at.link);
    const tab = await addTab(
      `${origin}/r/${code}?watch${hash}`,
      code,
      (("page" in at && tables.get(at)) || []).filter(isTab),
    );
    await untilRole([tab], "observing");
    return tab;
  }
  async function join(at?: Tab): Promise<Tab> {
    const table = chosen("join", opened, at);
    const approvers = await approversIn(table);
    const { origin, hash } = new URL(approvers[0].page.url());
    const { room } = await approvers[0].status();
    const tab = await addTab(`${origin}/r/${room}?new${hash}`, room, table);
    await seatLatecomer(tab, approvers, table);
    return tab;
  }
  async function fail(step: RoundStep, given?: AtTable | FailRoundOptions, last?: FailRoundOptions): Promise<Round> {
    if (given && "validators" in given) return failRound(given.validators, step, last);
    const [at, options] = given && "inject" in given ? [given, last] : [undefined, given ?? last];
    const own = [...opened, ...(await validatorsOf(devnets))];
    const all = at === undefined && own.length > 0 ? own : [...own, ...(await validatorsOf(sharedDevnets()))];
    return failRound(chosen("failRound", all, at), step, options);
  }
  async function devnet(options: DevnetOptions = {}): Promise<Devnet> {
    const launched = launchDevnet(options);
    devnets.push(launched);
    const net = await readyDevnet(launched);
    validators.push(...net.validators);
    return net;
  }
  const roundtable: Roundtable = {
    open: apart(open) as Roundtable["open"],
    watch: apart(watch),
    join: apart((at) => inTurn(() => join(at))),
    failRound: apart(fail) as Roundtable["failRound"],
    devnet: apart(devnet) as Roundtable["devnet"],
    url: apart(server.url),
    partition,
    async heal() {
      const openTabs = validators.filter(isTab).filter(isOpen);
      await Promise.all([...openTabs.map((tab) => tab.heal()), ...[...devnets, ...sharedDevnets()].map(healDevnet)]);
    },
  };
  try {
    await use(withSteps(roundtable, TITLES));
    await reportFailure(info, validators, devnets);
  } finally {
    for (const { room, networkId } of served) if (networkId !== null) server.deleteTable(room, networkId);
    await Promise.all(devnets.map(({ stop }) => stop()));
  }
}

const TITLES: Titles<Roundtable> = {
  open: (seats) => `Open a table of ${countOf(seats, "tab")}`,
  watch: () => "Open a tab that watches",
  join: () => "A latecomer takes a new seat",
  devnet: () => "Start a devnet",
  url: () => "Get the server's address",
  heal: () => "Heal all faults",
  failRound: (step) => DEVNET_TITLES.failRound(step),
  partition: DEVNET_TITLES.partition,
};

const validatorsOf = (devnets: readonly Launched[]): Promise<Validator[][]> =>
  Promise.all(devnets.filter(({ isStopped }) => !isStopped()).map(async ({ ready }) => (await ready).validators));

/** The table of that validator, or else the only table. */
function chosen<Table extends readonly Validator[]>(call: string, all: readonly Table[], at?: Validator): Table {
  const [table, ...more] = all.filter((it) => at === undefined || it.includes(at));
  if (table !== undefined && more.length === 0) return table;
  if (table !== undefined) throw new TypeError(`This test has several tables. Pass a validator of one to ${call}.`);
  const from = call === "join" ? "roundtable.open()" : "roundtable.open() or from a devnet";
  throw new TypeError(`${call} needs ${at === undefined ? "a table" : "a validator"} from ${from}.`);
}

/** Wraps a function so that its time does not count against the test's timeout, which then measures the test alone. */
const timeApart =
  (info: TestInfo) =>
  <Args extends unknown[], T>(start: (...args: Args) => Promise<T>) =>
  async (...args: Args): Promise<T> => {
    if (info.timeout === 0) return start(...args);
    const [allowedMs, startedMs] = [2 * JOIN_MS, performance.now()];
    const beforeMs = info.timeout;
    info.setTimeout(beforeMs + allowedMs);
    // In a fixture with its own timeout, Playwright has changed that timeout, which cannot be read.
    if (info.timeout === beforeMs) return start(...args);
    try {
      return await start(...args);
    } finally {
      const unusedMs = Math.max(0, allowedMs - Math.round(performance.now() - startedMs));
      if (info.status !== "timedOut") info.setTimeout(info.timeout - unusedMs);
    }
  };

// Gives a latecomer a new seat, as "Stand in" in its page and the approval in the validators' pages do (P31).

/** The page's global, for the functions that run there. */
declare const roundtable: RoundtableApi;

/** @throws Error if too few of the tabs are running to approve a seat */
export async function approversIn(table: readonly Tab[]): Promise<readonly [Tab, ...Tab[]]> {
  const open = table.filter(isOpen);
  const views = await Promise.all(open.map((tab) => tab.view()));
  const running = open.filter((_, at) => views[at]?.mode.type === "validating");
  const seats = Math.max(0, ...views.map((view) => view.table?.n ?? 0)) || table.length;
  // P31: they must be a quorum of the new set too. From four seats on, the newcomer does not count.
  const needed = quorum(seats < 3 ? seats : seats + 1);
  const [first, ...others] = running;
  if (first !== undefined && running.length >= needed) return [first, ...others];
  const lack = `a quorum of ${needed} to make ${seats + 1} seats, but the table has ${running.length} of ${seats} running`;
  throw new Error(`A latecomer needs the approval of ${lack}.\n\n${await waitingOf(table)}`);
}

/** Resolves when the latecomer validates, and all approvers know its seat. @param table whose state an error describes */
async function seatLatecomer(latecomer: Tab, approvers: readonly Tab[], table: readonly Tab[]): Promise<void> {
  const { name } = latecomer;
  const until = (tab: Tab, state: string, isReached: () => Promise<boolean>) =>
    untilTab(tab.page, state, isReached).catch(async (cause: unknown) => {
      throw new Error(`${name} has not joined: ${tab.name} is not ${state}.\n\n${await waitingOf(table)}`, { cause });
    });
  await until(latecomer, "following the table", () => latecomer.page.evaluate(standIn));
  await Promise.all(approvers.map((tab) => until(tab, "asked for a seat", () => tab.page.evaluate(approve, name))));
  await until(latecomer, "validating", async () => (await latecomer.status()).role === "validating");
  const isSeated = (wanted: string) => roundtable.seats.list()?.seats.some((it) => it.name === wanted) === true;
  for (const tab of approvers) await until(tab, "aware of the new seat", () => tab.page.evaluate(isSeated, name));
}

/** Runs in the tab. A tab that finds all seats taken first restarts as an observer, and only then receives blocks. */
async function standIn(): Promise<boolean> {
  const { role, tip, peers } = roundtable.status();
  const isFollowing = role === "observing" && tip.height > 0 && peers.length > 0;
  if (isFollowing) await roundtable.seats.standIn();
  return isFollowing;
}

/** Runs in the tab. False until the request has arrived. The other validators may have seated the latecomer already. */
async function approve(name: string): Promise<boolean> {
  const { seats = [], standIns = [] } = roundtable.seats.list() ?? {};
  if (seats.some((it) => it.name === name)) return true;
  const waiting = standIns.find((it) => it.name === name);
  if (waiting !== undefined) await roundtable.seats.vouch(waiting.signingKey, seats.length);
  return waiting !== undefined;
}
