/** Draws the amendments that operators ask for (P40). Few values recur, so that an old amendment is often valid again. */
import { READER_KEY, SUBMITTER_KEY } from "@/extras/simulator/hosts/submitters";
import type { Topic } from "@/extras/simulator/world/config";
import { signerOf } from "@/extras/simulator/world/keys";
import { pick, type Random } from "@/extras/simulator/world/random";
import { type Amendment, type KeyList, sortedAmendment } from "@/lib/protocol/chain/amendment";
import type { Params } from "@/lib/protocol/chain/params";
import type { Motion } from "@/lib/protocol/chain/standing";

const KIB = 1024;

const setting = (values: Readonly<Record<string, number>>): Amendment => ({
  values: Object.entries(values).map(([name, value]) => ({ name, value })),
  keys: [],
});

function toggling(params: Params, list: KeyList, index: number): Amendment {
  const key = signerOf(index).publicKey;
  return { values: [], keys: [{ list, key, isListed: !params[list]?.includes(key) }] };
}

const CHOICES: Readonly<Record<Topic, (present: Params, genesis: Params) => readonly Amendment[]>> = {
  // With an L1, P40 refuses a faucet, long rounds and a small allowance.
  timing: ({ evm }) => [
    setting({ roundMs: 1_000 }),
    setting({ roundMs: evm?.l1 ? 950 : 1_500 }),
    setting({ idleMs: 300, clearingMs: 40 }),
    setting({ idleMs: 700, clearingMs: 0, maxDriftMs: 60_000 }),
  ],
  sizes: ({ maxTxBytes, maxBlockBytes }) => [
    setting({ maxBlockTxs: 3 }),
    setting({ maxBlockTxs: 40 }),
    setting({ maxBlockBytes: maxTxBytes }),
    setting({ maxTxBytes: maxTxBytes + KIB, maxBlockBytes: Math.max(maxBlockBytes, 4 * maxTxBytes) }),
  ],
  sealing: () => [setting({ sealedMax: 2 }), setting({ sealedMax: 256 })],
  // S21 needs a list that a genesis has to stay.
  submitters: (present, genesis) => [
    toggling(present, "submitters", SUBMITTER_KEY),
    setting({ submitters: present.submitters && !genesis.submitters ? 0 : 1 }),
  ],
  readers: (present) => [toggling(present, "readers", READER_KEY), setting({ readers: present.readers ? 0 : 1 })],
  chain: ({ evm }) => [
    setting({
      "evm.gasLimit": evm?.gasLimit === 30_000_000 ? 16_000_000 : 30_000_000,
      "evm.faucet": evm?.faucet || evm?.l1 ? 0 : 1,
    }),
    setting({ "evm.rules": 2, "evm.workPerSecond": evm?.l1 ? 20_000_000 : 10_000_000, "evm.idleSeconds": 3 }),
    setting({ "evm.rules": 2, "evm.workPerSecond": evm?.l1 ? 22_000_000 : 12_000_000, "evm.idleSeconds": 0 }),
  ],
  invalid: ({ maxTxBytes }) => [
    setting({ maxTxBytes: maxTxBytes - 1 }),
    setting({ sealedMax: 0 }),
    setting({ idleMs: 5_000 }),
    setting({ dedupWindow: 1_024 }),
  ],
};

export function drawAmendment(random: Random, topic: Topic, present: Params, genesis: Params): Motion {
  return { type: "amend", amendment: sortedAmendment(pick(random, CHOICES[topic](present, genesis))) };
}
