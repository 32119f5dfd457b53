/** P36: founders that have lost their data folders. Real sessions, folders and TCP. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { parseAddress } from "@/extras/headless/addresses";
import { readOptions } from "@/extras/headless/cli/keys/genesisOptions";
import type { HeadlessEvent } from "@/extras/headless/events";
import { openHeadless } from "@/extras/headless/headless";
import { generateKeyPair } from "@/extras/headless/keys/keyFile";
import { createServerFetch } from "@/extras/headless/serverFetch";
import { assert } from "@/lib/base/assert";
import { testFolder } from "@/lib/base/files/testing/folders";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import { identityLine } from "@/lib/protocol/chain/identityLine";
import { withOwnCode } from "@/lib/server/rooms/ownCode";
import { runSeat } from "./seat";

const PATIENCE = { timeout: 60_000 };
const authorization = `Basic ${btoa("ada:lemons")}`;

test("a restored validator votes again without a restart and without a server", async () => {
  const home = testFolder();
  const server = await serveSignaling(authorization);
  const endings = new Map<string, () => Promise<unknown>>();
  onTestFinished(async () => {
    await Promise.all([...endings.values()].map((end) => end()));
    server.stop();
  });
  const keys = { ada: generateKeyPair(), ben: generateKeyPair(), cleo: generateKeyPair(), dan: generateKeyPair() };
  const founders = (["ada", "ben", "cleo"] as const).map((name) => `--validator=${name}=${identityLine(keys[name])}`);
  const asked = readOptions(["table.json", "--preset=fast", ...founders]);
  assert(asked.ok && asked.value.pinned !== null, "the options describe a genesis");
  const genesis = await withOwnCode(asked.value.pinned.genesis);
  const table = { roomCode: genesis.roomCode, networkId: networkIdOf(genesis), genesis: { genesis, api: false } };
  const common = { ...table, origin: server.url, watch: false };
  async function start(name: keyof typeof keys) {
    const fetch = createServerFetch({ origin: server.url, authorization });
    const own = { name, identity: keys[name], folder: join(home, name), addresses: { isTcpOnly: true } };
    const opened = await openHeadless({ ...common, ...own, fetch });
    assert(opened.ok, "the folder opens");
    endings.set(name, opened.value.close);
    void opened.value.session.start();
    return opened.value;
  }
  const [ada, ben, cleo] = [await start("ada"), await start("ben"), await start("cleo")];
  await vi.waitFor(() => expect(ada.api.view().tip.height).toBeGreaterThan(0), PATIENCE);
  const dan = await start("dan");
  for (const { api } of [ada, ben, cleo]) await vi.waitFor(() => api.seats.vouch(keys.dan.signingKey, 3), PATIENCE);
  await vi.waitFor(() => expect(dan.api.view().mode.type).toBe("validating"), PATIENCE);
  endings.delete("cleo");
  await cleo.close();

  // Without the password, the server stands for another program at the default address.
  const peers = [ada, ben, dan].flatMap(({ address }) => parseAddress(address ?? "") ?? []);
  const own = { name: "cleo", identity: keys.cleo, folder: join(home, "empty"), addresses: { isTcpOnly: true, peers } };
  const told: HeadlessEvent[] = [];
  const wanted = {
    ...common,
    ...own,
    isServerOptional: true,
    stdin: false,
    resume: false,
    salt: "",
    "from-line": 1,
    json: true,
  };
  const restored = runSeat(wanted, null, (event) => told.push(event));
  endings.set("cleo", () => {
    restored.stop();
    return restored.ended;
  });
  const modes = () => new Set(told.flatMap((event) => (event.event === "mode" ? [event.why ?? event.mode] : [])));
  const isVoting = () => told.findLast((event) => event.event === "mode")?.mode === "validating";
  await vi.waitFor(() => expect(modes().has("amnesiac") && isVoting()).toBe(true), PATIENCE);
  expect(modes()).toContain("memory-lost");
  const { height } = ada.api.view().tip;
  // Without Dan, a quorum needs the restored validator's vote.
  endings.delete("dan");
  await dan.close();
  await vi.waitFor(() => expect(ada.api.view().tip.height).toBeGreaterThan(height + 3), PATIENCE);
  expect(told.filter(({ event }) => ["offline", "warning", "failed"].includes(event))).toEqual([]);
});

test(
  "after a validator and the server have lost their data, the validator signs the same genesis again only with --found-again",
  PATIENCE,
  async () => {
    const home = testFolder();
    const [identity, genesisPath] = [generateKeyPair(), join(home, "table.json")];
    const asked = readOptions([genesisPath, "--preset=fast", `--validator=ada=${identityLine(identity)}`]);
    assert(asked.ok && asked.value.pinned !== null, "the options describe a genesis");
    const pinned = { genesis: await withOwnCode(asked.value.pinned.genesis), api: false };
    writeFileSync(genesisPath, "");
    const table = { roomCode: pinned.genesis.roomCode, networkId: networkIdOf(pinned.genesis), genesis: pinned };
    const own = { name: "ada", identity, genesisPath, addresses: { isTcpOnly: true }, watch: false };
    async function outcome(folder: string, foundAgain = false) {
      const server = await serveSignaling(authorization);
      const place = { origin: server.url, authorization, folder: join(home, folder) };
      let last: HeadlessEvent | undefined;
      const seat = runSeat(
        { ...table, ...own, ...place, foundAgain, stdin: false, resume: false, salt: "", "from-line": 1, json: true },
        null,
        (event) => {
          if (!["sealed", "warning", "failed"].includes(event.event)) return;
          if ("code" in event && event.code === "found-again") return;
          last ??= event;
          seat.stop();
        },
      );
      await seat.ended.finally(server.stop);
      return last;
    }
    const outcomes = [await outcome("first"), await outcome("second"), await outcome("second", true)];
    expect(outcomes).toMatchObject([{ event: "sealed" }, { code: "founded-before" }, { event: "sealed" }]);
  },
);
