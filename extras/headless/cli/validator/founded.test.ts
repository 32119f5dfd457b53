/** P36: which files keep a founder from signing its genesis again. */
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { chainFileIn } from "@/extras/ethereum/thread/plan";
import { readOptions } from "@/extras/headless/cli/keys/genesisOptions";
import type { HeadlessEvent } from "@/extras/headless/events";
import { generateKeyPair } from "@/extras/headless/keys/keyFile";
import { assert } from "@/lib/base/assert";
import { testFolder } from "@/lib/base/files/testing/folders";
import { copyTree } from "@/lib/cli/copyTree";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import { identityLine } from "@/lib/protocol/chain/identityLine";
import { initialState } from "@/lib/validator/session/state";
import { createTabStore } from "@/lib/validator/session/store";
import { checkFounding } from "./founded";
import { readFoundBy } from "./known";

const identity = generateKeyPair();
const PLACES = ["keys", "etc", "data"];

function createSite() {
  const home = testFolder();
  const [keyPath, genesisPath, folder] = [join(home, "keys/key"), join(home, "etc/table.json"), join(home, "data")];
  /** Leaves only the key file and the genesis file in these folders. */
  function reset(places: readonly string[]): void {
    for (const place of places) rmSync(join(home, place), { recursive: true, force: true });
    for (const place of places) mkdirSync(join(home, place));
    for (const path of [keyPath, genesisPath]) writeFileSync(path, "");
  }
  reset(PLACES);
  const asked = readOptions(["table.json", `--validator=ada=${identityLine(identity)}`]);
  assert(asked.ok && asked.value.pinned !== null, "the options describe a genesis");
  const { pinned } = asked.value;
  const founder = { genesis: pinned, identity, keyPath, genesisPath, folder };
  const told: HeadlessEvent[] = [];
  const start = (changes: Partial<Parameters<typeof checkFounding>[0]> = {}) => {
    const { refusal, watch } = checkFounding({ ...founder, ...changes }, (event) => told.push(event));
    const store = createTabStore(initialState(pinned.genesis.roomCode, "ada", null));
    watch(store);
    store.setState({ online: true });
    const record = { genesis: pinned.genesis, attempt: 1, acknowledgements: [] };
    return { refusal: refusal?.detail ?? null, found: () => store.setState({ record }) };
  };
  return { home, folder, pinned, told, reset, start };
}

test("P36: a genesis validator may restart without a refusal or warning while the genesis is not yet signed", () => {
  const { start, told } = createSite();
  expect([start().refusal, start().refusal]).toEqual([null, null]);
  expect(told).toEqual([]);
});

test.each(PLACES)(
  "P36: a validator refuses to sign the same genesis twice, even if only the folder '%s' still records the first signing",
  (kept) => {
    const { start, reset, home } = createSite();
    start().found();
    reset(PLACES.filter((place) => place !== kept));
    expect(start().refusal).toContain(join(home, kept));
    expect(start().refusal).toMatch(/rejoins by itself.*If none is running.*revive.*--found-again/);
    expect(start({ foundAgain: true }).refusal).toBeNull();
  },
);

test.each(["its own", "a restored"])(
  "P36: a validator refuses to sign a genesis if %s Ethereum database shows that the table has already started",
  (kind) => {
    const { start, folder, pinned } = createSite();
    const place = kind === "its own" ? folder : join(folder, pinned.genesis.roomCode);
    mkdirSync(place, { recursive: true });
    writeFileSync(chainFileIn(place, networkIdOf(pinned.genesis)), "");
    expect(start().refusal).toContain("evm-");
  },
);

test("P36: a validator that has signed one genesis may sign a different genesis with the same key and folders", () => {
  const { start, pinned } = createSite();
  start().found();
  expect(start({ genesis: { ...pinned, genesis: { ...pinned.genesis, name: "new" } } }).refusal).toBeNull();
});

test("P36: a validator warns if it can record its genesis signing only in its data folder, and a copy of that record prevents re-signing", () => {
  const { start, told, home, folder, reset } = createSite();
  start({ keyPath: join(home, "pipe"), genesisPath: join(home, "pipe") }).found();
  expect(told).toMatchObject([{ code: "founding-unmarked" }]);
  copyTree(folder, join(home, "etc"));
  reset(["data"]);
  expect(start().refusal).not.toBeNull();
});

// Windows lets only administrators link to a file.
test.skipIf(process.platform === "win32")(
  "P36: a validator that has lost its data refuses to sign the same genesis twice, also if the genesis path is a symlink",
  () => {
    const { start, home, reset } = createSite();
    const genesisPath = join(home, "table.json");
    symlinkSync(join(home, "etc/table.json"), genesisPath);
    start({ genesisPath }).found();
    reset(PLACES);
    expect(start({ genesisPath }).refusal).not.toBeNull();
  },
);

function passDays(days: number): void {
  vi.setSystemTime(Date.now() + days * 86_400_000);
  onTestFinished(() => void vi.useRealTimers());
}

test("P36: a founder whose backup is older than the founding does not sign the genesis again a month later", () => {
  const { start, reset } = createSite();
  start().found();
  reset(PLACES);
  passDays(30);
  expect(start().refusal).toMatch(/30 days ago.*--found-by.*rejoins by itself/);
  expect(start({ foundAgain: true }).refusal).toBeNull();
});

test("P36: the advised --found-by allows a late first founding, but overrides no marker, and expires", () => {
  const { start, reset } = createSite();
  passDays(30);
  const until = readFoundBy(/--found-by ([\d-]+)/.exec(start().refusal ?? "")?.[1] ?? "");
  assert(until.ok, "the refusal names a date");
  const late = () => start({ foundByMs: until.value });
  passDays(1);
  expect(late().refusal).toBeNull();
  late().found();
  expect(late().refusal).toContain("has been founded before");
  reset(PLACES);
  passDays(1);
  expect(late().refusal).toContain("32 days ago");
});

test.each(["tomorrow", "2027-02-30", "1.2.2027"])("--found-by %s is refused as no date", (day) => {
  expect(readFoundBy(day)).toMatchObject({ error: expect.stringContaining("YYYY-MM-DD") });
});

test("P36: a founder with read-only folders is no longer asked to copy the marker once the genesis is old", () => {
  const { start, told, home } = createSite();
  passDays(2);
  start({ keyPath: join(home, "pipe"), genesisPath: join(home, "pipe") }).found();
  expect(told).toEqual([]);
});

test("P36: a stored marker counts by its name alone", () => {
  const { start, home, pinned } = createSite();
  const marker = join(home, "keys", `${networkIdOf(pinned.genesis)}.founded`);
  writeFileSync(marker, "");
  expect(start().refusal).toContain(marker);
});
