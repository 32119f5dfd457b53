/**
 * A program outside of the checkout with the two packages alone, at a table of headless validators: it submits while the
 * gateway is killed twice, and what it was told stays true.
 */
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { type BrowserContext, expect } from "@playwright/test";
import { VERSION } from "@/lib/base/version";
import { ROOT } from "@/lib/cli/tools";
import { freePort } from "@/tools/harness/ports";
import { openForeignSite } from "./foreignPage";
import { must, openShell, type Running } from "./people";

export interface Outside {
  /** The folder where the package of this checkout is; that of the client is made beside it. */
  readonly packages: string;
  readonly context: BrowserContext;
  readonly seats: number;
  readonly transactions: number;
}

interface Reached {
  readonly height: number;
  readonly hash: string;
}

/** Kills the gateway when this part of the transactions was accepted. */
const KILLS = [0.2, 0.6];

export async function submitThroughKills({ packages, context, seats, transactions }: Outside): Promise<void> {
  const shell = openShell(join(packages, "program"));
  await must(openShell(ROOT), `npm run sdk -- --out "${packages}"`);
  await must(shell, `npm init --yes && npm install ../roundtable-${VERSION}.tgz ../roundtable-sdk-${VERSION}.tgz`);
  for (const name of ["state.mjs", "crowd.mjs"])
    copyFileSync(join(ROOT, "examples/ledger", name), join(shell.folder, name));
  const server = await shell.serve("npx roundtable start");
  const body = JSON.stringify({ seats, preset: "fast" });
  const headers = { "content-type": "application/json" };
  const { code } = await (await fetch(`${server.origin}/api/rooms`, { method: "POST", headers, body })).json();
  const options = `--room ${code} --server ${server.origin}`;
  const validators = Array.from({ length: seats }, (_, seat) =>
    shell.start(`npx roundtable validator ${options} --data seat${seat} --name seat${seat}`),
  );
  const site = await openForeignSite(shell.folder);
  const port = await freePort();
  const serve = (): Running =>
    shell.start(`npx roundtable gateway ${options}`, { GATEWAY_PORT: `${port}`, API_ORIGINS: site.origin });
  let gateway = serve();
  const network = await networkOf(port, code);
  const link = `http://127.0.0.1:${port}/r/${code}#${network}`;

  expect(await site.headIn(context, link)).toBeGreaterThan(0);
  site.stop();
  const program = shell.start(`node crowd.mjs submit '${link}' ${transactions}`);
  for (const part of KILLS) {
    await expect.poll(() => acceptedBy(program), { timeout: 240_000 }).toBeGreaterThanOrEqual(part * transactions);
    await gateway.end("SIGKILL");
    gateway = serve();
  }
  expect(await program.ended, `${program.said()}\n${gateway.said()}`).toBe(0);
  const reached = lastOf<Reached & { received: number; finalOnce: number }>(program.said());
  expect(reached).toMatchObject({ received: transactions, finalOnce: transactions });
  const second = await shell.run(`node crowd.mjs follow '${link}' ${reached.height}`);
  expect(lastOf<Reached>(second.said)).toEqual({ height: reached.height, hash: reached.hash });

  for (const process of [...validators, gateway]) await process.end("SIGTERM");
  await server.stop();
  await must(shell, `npx roundtable verify receipt.json --network ${network}`);
}

const lastOf = <T>(said: string): T => JSON.parse(said.trim().split("\n").at(-1) ?? "null") as T;

const acceptedBy = (program: Running): number => Number(/.*"accepted":(\d+)/s.exec(program.said())?.[1] ?? 0);

/** The network that the table has become, once the gateway knows it and its first final block. */
async function networkOf(port: number, room: string): Promise<string> {
  const table = `http://127.0.0.1:${port}/api/v1/tables/${room}`;
  let network = "";
  const ask = async (): Promise<boolean> => {
    const [about, head] = await Promise.all([table, `${table}/head`].map((url) => fetch(url).catch(() => null)));
    if (about?.ok) network = (await about.json()).networkId;
    return network !== "" && head?.ok === true;
  };
  await expect.poll(ask, { timeout: 120_000 }).toBe(true);
  return network;
}
