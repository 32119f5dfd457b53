/** Devnets in Playwright. The fixture `devnet` is one that the tests of a worker share. */
import type { TestInfo } from "@playwright/test";
import { type Devnet, type EvmDevnet, type Launched, launchDevnet } from "@/extras/devnet/devnet";
import { type DevnetOptions, devnetArgs } from "@/extras/devnet/options";
import type { Several, Validator } from "@/lib/scenarios/driver/validator";
import { tables } from "./matchers";
import { reportFailure } from "./report";
import { DEVNET_TITLES, validatorTitles, withSteps } from "./steps";

/** An option cannot change a fixture's type, so this type describes the defaults: four validators and an Ethereum chain. */
export interface SharedDevnet extends EvmDevnet {
  readonly validators: [...Several<Validator, 4>, ...Validator[]];
}

/** The fixture that heals cannot depend on `devnet`, because every test would then start one. */
const shared = new Set<Launched>();

export async function withSharedDevnet(
  options: DevnetOptions,
  use: (devnet: SharedDevnet) => Promise<void>,
): Promise<void> {
  // Spreading would hide a value that is no object.
  devnetArgs(options);
  const launched = launchDevnet({ ...options, evm: options.evm ?? true });
  try {
    const net = await readyDevnet(launched);
    shared.add(launched);
    await use(net as SharedDevnet);
  } finally {
    shared.delete(launched);
    await launched.stop();
  }
}

export async function afterTest(info: TestInfo): Promise<void> {
  for (const launched of shared) {
    await reportFailure(info, (await launched.ready).validators, [launched], "worker-");
    if (launched.isStopped() || (await (await launched.ready).settle())) continue;
    const description = "The devnet still has pending transactions, which can become final during the next test.";
    info.annotations.push({ type: "warning", description });
  }
}

/** Also tells the matchers which validators belong together. */
export async function readyDevnet({ ready }: Launched): Promise<Devnet> {
  const net = await ready;
  for (const validator of net.validators) tables.set(withSteps(validator, validatorTitles(validator)), net.validators);
  return withSteps(net, DEVNET_TITLES);
}

export const sharedDevnets = (): readonly Launched[] => [...shared];

export async function healDevnet({ ready, isStopped }: Launched): Promise<void> {
  if (!isStopped()) await (await ready).heal();
}
