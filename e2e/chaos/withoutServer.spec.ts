/** A table of processes whose web server is gone for good. extras/headless/cli/withoutServer.system.test.ts has the short version. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect } from "@playwright/test";
import { test as base } from "@/e2e/helpers/actors";
import { READY_MS } from "@/e2e/helpers/processes";
import { openPeersFile } from "@/extras/headless/peersFile";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import { freePorts } from "@/lib/network/testing/freePorts";
import { finalIds } from "@/tools/harness/peers";
import { createPeerProcesses, type PeerProcess } from "@/tools/harness/processTable";

type Processes = ReturnType<typeof createPeerProcesses>;

const test = base.extend<{ processes: Processes }>({
  processes: ({ workspace }, use) => use(createPeerProcesses(workspace)),
});

const poll = <T>(read: () => T) => expect.poll(read, { timeout: READY_MS });
/** Longer than the greatest backoff. */
const APART_MS = 65_000;
/** Shorter than any timeout of a dial. */
const LINKED_MS = 4_000;

/** Starts a table of these validators, and stops its server. The link names the network. */
async function found(processes: Processes, names: readonly string[]) {
  const server = await serveSignaling(`Basic ${btoa("ada:lemons")}`);
  try {
    const { code } = await server.room({ seats: names.length, preset: "fast" });
    const room = `${server.url.replace("//", "//ada:lemons@")}/r/${code}`;
    const seats = names.map((name) => processes.validator(name, room));
    for (const seat of seats) await poll(() => seat.remembered().validators).toBe(names.length - 1);
    return { seats, code, link: `${room}#${seats[0]?.of("sealed")[0]?.networkId}` };
  } finally {
    server.stop();
  }
}

async function accept(peer: PeerProcess, text: string): Promise<string> {
  const before = peer.of("accepted").length;
  peer.say(text);
  await poll(() => peer.of("accepted").length).toBe(before + 1);
  return peer.of("accepted")[before]?.id ?? "";
}

/** From the moment at which the validator has read its store. */
async function expectLinked(peer: PeerProcess, count: number): Promise<void> {
  await poll(() => new Set(peer.of("peer-up").flatMap(({ seat }) => seat ?? [])).size).toBe(count);
  const links = peer.of("peer-up").filter(({ seat }) => seat !== null);
  const tookMs = Date.parse(links[count - 1]?.at ?? "") - Date.parse(peer.of("sealed")[0]?.at ?? "");
  expect(tookMs, `${peer.name} links with ${count} validators`).toBeLessThan(LINKED_MS);
}

test("validators that restart one by one without the server finalize each accepted transaction once, also from a new gateway", async ({
  processes,
}) => {
  const { seats, code, link } = await found(processes, ["ada", "ben", "cleo", "dan"]);
  const accepted: string[] = [];
  // The last two accept their transactions without a quorum.
  for (const seat of seats) {
    for (let i = 0; i < 5; i++) accepted.push(await accept(seat, `${seat.name} ${i}`));
    await seat.end("SIGKILL");
  }

  const dan = processes.validator("dan", link);
  const ben = processes.validator("ben", link);
  await setTimeout(APART_MS);
  for (const early of [dan, ben]) {
    expect(early.of("offline")).toHaveLength(1);
    expect(early.of("warning").length + early.of("waiting").length).toBeLessThanOrEqual(3);
  }
  const ada = processes.validator("ada", link);
  await expectLinked(ada, 2);
  const cleo = processes.validator("cleo", link);
  await expectLinked(cleo, 3);

  const [port = 0] = await freePorts(1);
  const gateway = processes.gateway(port, link, "--peer", dan.remembered().address.replace("127.0.0.1", "localhost"));
  const observer = processes.validator("observer", link, "--watch", "--peer", ada.remembered().address);
  await expectLinked(observer, 3);
  const table = `http://127.0.0.1:${port}/api/v1/tables/${code}`;
  const isReady = () =>
    fetch(`${table}/blocks/1`).then(
      ({ ok }) => ok,
      () => false,
    );
  await poll(isReady).toBe(true);
  // The gateway stores its peers' addresses up to half a second after it has linked with them.
  await poll(() => openPeersFile(join(gateway.folder, code), () => undefined).validators().size).toBeGreaterThan(0);
  await gateway.end("SIGKILL");
  processes.gateway(port, link);
  const submit = () => fetch(`${table}/transactions`, { method: "POST", body: '{"text":"through the gateway"}' });
  await poll(() =>
    submit().then(
      ({ ok }) => ok,
      () => false,
    ),
  ).toBe(true);
  accepted.push((await (await submit()).json()).id);
  await poll(() => finalIds(observer).toSorted()).toEqual(accepted.toSorted());
});

test("a validator with a corrupt peers.json and a new port reconnects to all peers through one peer", async ({
  processes,
}) => {
  const { seats, link } = await found(processes, ["ada", "ben", "cleo"]);
  await Promise.all(seats.map(({ end }) => end("SIGKILL")));
  const file = join(seats[2]?.folder ?? "", "peers.json");
  writeFileSync(file, readFileSync(file).subarray(0, 40));
  const [ada, ben] = [processes.validator("ada", link), processes.validator("ben", link)];
  await poll(() => ada.of("peer-up").length).toBe(1);
  const [port] = await freePorts(1);
  const cleo = processes.validator(
    "cleo",
    link,
    "--listen",
    `127.0.0.1:${port}`,
    "--advertise",
    `localhost:${port}`,
    "--peer",
    ben.remembered().address,
  );
  await expectLinked(cleo, 2);
  expect(cleo.of("warning").map(({ code }) => code)).toContain("peers-file");
  const id = await accept(cleo, "all three are needed");
  await poll(() => finalIds(ada)).toContain(id);
  await poll(() => readFileSync(join(ada.folder, "peers.json"), "utf8")).toContain(`127.0.0.1:${port}`);
});
