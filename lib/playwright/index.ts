/** `roundtable/playwright`: Playwright's `test` with the fixtures `roundtable` and `devnet`, and its `expect` with two more matchers. */
import {
  type BrowserContext,
  test as base,
  type Fixtures,
  type PlaywrightTestArgs,
  type PlaywrightTestOptions,
  type PlaywrightWorkerArgs,
  type PlaywrightWorkerOptions,
} from "@playwright/test";
import type { DevnetOptions } from "@/extras/devnet/index";
import { withTabsContext } from "./context";
import { afterTest, type SharedDevnet, withSharedDevnet } from "./devnets";
import { explainBlockedRequest, withLocalNetwork } from "./localNetwork";
import { allowOwnDevnet, type DevnetNames, type RoundtableTest } from "./ownDevnet";
import { type Roundtable, withRoundtable } from "./roundtable";
import { type Server, withServer } from "./server";

export type {
  Devnet,
  DevnetOptions,
  EvmDevnet,
  FailedRound,
  FailRoundOptions,
  Outage,
  Reason,
  Round,
  RoundStep,
} from "@/extras/devnet/index";
export type { Validator } from "@/lib/scenarios/driver/validator";
export type { ActiveFault, Fault } from "@/lib/trace/fault";
export type { TraceEvent, TxStatus } from "@/lib/trace/trace";
export type { View } from "@/lib/trace/view";
export type { RoundtableApi } from "@/lib/validator/session/api";
export type { Status } from "@/lib/validator/session/status";
// biome-ignore lint/performance/noBarrelFile: This is the entry point of a published module.
export { expect, type MatcherOptions } from "./matchers";
export type { RoundtableTest } from "./ownDevnet";
export type { Roundtable } from "./roundtable";
export type { Tab } from "./tab";
export type { TableOptions } from "./tabs";

export interface RoundtableOptions {
  /** The origin of a running server for `roundtable.open`. By default, each worker starts a server when it needs one. */
  readonly roundtableServer: string | undefined;
  /** The options of the fixture `devnet`. Here, `evm` is true by default. */
  readonly devnetOptions?: DevnetOptions;
}

interface TestFixtures {
  readonly roundtable: Roundtable;
  /** The browser context of the tabs. The app's `context` and its options do not reach it. */
  readonly roundtableContext: BrowserContext;
}

interface WorkerFixtures extends Required<RoundtableOptions> {
  /** A devnet that the tests of this worker share. It needs no browser, and is healed after each test. */
  readonly devnet: SharedDevnet;
}

/** For the report and the cleanup. It is the fixtures' own time, so both also happen after a test's timeout. */
const TEARDOWN_MS = 60_000;
/** For the start and the end of a devnet on a busy machine. */
const DEVNET_MS = 180_000;

const withoutDevnet = base.extend<
  TestFixtures & { readonly _healDevnet: undefined },
  Omit<WorkerFixtures, DevnetNames> & { readonly _tablesServer: Server }
>({
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern.
  _healDevnet: [({}, use, info) => use(undefined).then(() => afterTest(info)), { auto: true, timeout: TEARDOWN_MS }],
  launchOptions: [
    ({ launchOptions, browserName }, use) => use(withLocalNetwork(launchOptions, browserName)),
    { scope: "worker", box: true },
  ],
  context: [({ context }, use, info) => explainBlockedRequest(context, info, use), { scope: "test", box: true }],
  roundtableServer: [undefined, { scope: "worker", option: true }],
  _tablesServer: [
    ({ roundtableServer }, use) => withServer(roundtableServer, use),
    { scope: "worker", timeout: TEARDOWN_MS },
  ],
  roundtableContext: [
    ({ browser, proxy, launchOptions, video }, use, info) =>
      withTabsContext({ browser, proxy: proxy ?? launchOptions.proxy, video, info }, use),
    { timeout: TEARDOWN_MS },
  ],
  roundtable: [
    ({ roundtableContext, _tablesServer }, use, info) =>
      withRoundtable({ context: roundtableContext, info, server: _tablesServer }, use),
    { timeout: TEARDOWN_MS },
  ],
});

const devnetFixtures: Fixtures<object, Pick<WorkerFixtures, DevnetNames>> = {
  devnetOptions: [{}, { scope: "worker", option: true }],
  devnet: [({ devnetOptions }, use) => withSharedDevnet(devnetOptions, use), { scope: "worker", timeout: DEVNET_MS }],
};
const withDevnet = withoutDevnet.extend<object, Pick<WorkerFixtures, DevnetNames>>(devnetFixtures);
allowOwnDevnet(withDevnet, devnetFixtures);

export const test = withDevnet as RoundtableTest<
  PlaywrightTestArgs & PlaywrightTestOptions & TestFixtures,
  PlaywrightWorkerArgs & PlaywrightWorkerOptions & WorkerFixtures
>;
