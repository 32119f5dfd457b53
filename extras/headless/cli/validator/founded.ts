/**
 * P36: founders that have all lost their stores could sign their genesis again, and start a second chain under its network
 * ID. A founder therefore leaves a marker file outside its store, and signs no genesis for which it finds one. A missing marker
 * proves nothing, because a backup may be older than the founding, so an old genesis needs the operator's word. No input comes
 * from a peer, so no peer can prevent a first founding.
 */
import { existsSync, realpathSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { chainFileIn } from "@/extras/ethereum/thread/plan";
import type { HeadlessEvent } from "@/extras/headless/events";
import type { FoundingRefusal } from "@/extras/headless/waiting";
import { FILE_MODE } from "@/lib/base/files/privateFiles";
import { countOf } from "@/lib/base/format";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import type { TabStore } from "@/lib/validator/session/store";
import type { CommandOptions } from "./options";

export interface Founding {
  /** Why this validator does not sign the genesis, and how to recover; null if it may sign. */
  readonly refusal: FoundingRefusal | null;
  /** Writes the marker files as soon as the session has the signed genesis. */
  watch(store: Pick<TabStore, "subscribe">): void;
}

type Founder = Pick<
  CommandOptions,
  "genesis" | "genesisPath" | "identity" | "keyPath" | "folder" | "foundAgain" | "foundByMs"
>;

export function checkFounding(founder: Founder, emit: (event: HeadlessEvent) => void): Founding {
  const { identity, folder, keyPath, genesisPath, foundAgain, foundByMs = 0 } = founder;
  const genesis = founder.genesis?.genesis;
  if (!genesis?.validators.some(({ signingKey }) => signingKey === identity?.signingKey))
    return { refusal: null, watch: () => undefined };
  const warn = (code: string, detail: string) => emit({ event: "warning", code, detail });
  const networkId = networkIdOf(genesis);
  const name = `${networkId}.founded`;
  const inFolder = join(folder, name);
  const files = [keyPath, genesisPath].flatMap(pathsOf);
  const markerOf = (file: string) => join(dirname(file), name);
  // `snapshot restore` uses the second folder. A chain that continues another one has its file before the founding (E21).
  const chainFolders = genesis.params.evm?.carriedFrom === undefined ? [folder, join(folder, genesis.roomCode)] : [];
  const chainFiles = chainFolders.map((place) => chainFileIn(place, networkId));
  const sign = [...files.map(markerOf), inFolder, ...chainFiles].find((path) => existsSync(path));
  if (foundAgain)
    warn("found-again", "with --found-again, a loss of all stores starts a second chain: remove it after the founding");
  const text = `The table ${genesis.roomCode} has been founded. Keep this file with its key files and its genesis file.\n`;
  const ageMs = Date.now() - genesis.genesisTimeMs;
  const isOld = ageMs >= DAY_MS && Date.now() >= foundByMs;
  const hasL1 = genesis.params.evm?.l1 !== undefined;
  const refusal = sign !== undefined ? foundedBefore(sign, hasL1) : isOld ? oldGenesis(ageMs, hasL1) : null;
  return {
    refusal: foundAgain ? null : refusal,
    watch(store) {
      const stop = store.subscribe(({ record }) => {
        if (record === null) return;
        stop();
        for (const path of [inFolder, ...files.map(markerOf)]) mark(path, text);
        if (isOld || genesisPath === undefined || files.some((file) => lastsWith(markerOf(file), file))) return;
        warn(
          "founding-unmarked",
          `the folders of the key file and the genesis file are read-only or temporary: copy ${inFolder} into one of them, so that a loss of all stores in the table's first days cannot start a second chain`,
        );
      });
    },
  };
}

/** The path and the target of its links. Empty for a pipe, which has no folder. */
function pathsOf(path: string | undefined): readonly string[] {
  try {
    return path !== undefined && statSync(path).isFile() ? [path, realpathSync(path)] : [];
  } catch {
    return [];
  }
}

/** A marker beside a file that a container mounts singly is on another device, and ends with the container. */
function lastsWith(marker: string, file: string): boolean {
  try {
    return statSync(marker).dev === statSync(file).dev;
  } catch {
    return false;
  }
}

/** Only the file's name counts, so an empty file on a full disk will do. */
function mark(path: string, text: string): void {
  try {
    writeFileSync(path, text, { flag: "wx", mode: FILE_MODE, flush: true });
  } catch {
    // The file exists, or the folder is read-only.
  }
}

export const RECOVERY_PAGE = "/docs/operating/data#recover-from-the-loss-of-a-site";

const DAY_MS = 86_400_000;

const foundedBefore = (sign: string, hasL1: boolean): FoundingRefusal => ({
  code: "founded-before",
  detail: [
    `this table has been founded before, as ${sign} shows, so this validator does not sign its genesis again`,
    `That would start ${secondChain(hasL1)}`,
    REJOINS,
    "If no copy is left, write a new genesis file. To start a second chain anyway, add --found-again",
  ].join(". "),
});

const oldGenesis = (ageMs: number, hasL1: boolean): FoundingRefusal => ({
  code: "old-genesis",
  detail: [
    `the genesis was written ${countOf(Math.floor(ageMs / DAY_MS), "day")} ago, and this validator cannot tell whether the table has run since, so it does not sign the genesis`,
    `If the table has never run, start this validator with --found-by ${new Date(Date.now() + DAY_MS).toISOString().slice(0, 10)}`,
    `If it has run, signing would start ${secondChain(hasL1)}`,
    REJOINS,
    `See ${RECOVERY_PAGE} on any server`,
  ].join(". "),
});

const secondChain = (hasL1: boolean): string =>
  `a second chain under the same network ID${hasL1 ? ", against the same portal" : ""}`;

const REJOINS =
  "This validator rejoins by itself once it reaches a validator or a gateway that has the chain. If none is running, start one, if necessary from a backup, and run `roundtable revive` if the table is then stuck";
