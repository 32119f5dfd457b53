/** Headless validators and gateways as actors: each is a process that ends with the test's workspace. */
import { expect } from "@playwright/test";
import { finalIds, type Peer, startPeer } from "@/tools/harness/peers";
import { freePort } from "@/tools/harness/ports";
import type { Workspace } from "@/tools/harness/workspace";

export interface HeadlessActor extends Peer {
  /** Submits a line, and resolves to the transaction's id when it is durable there. */
  submit(text: string): Promise<string>;
}

/** Starting takes a second on a busy machine, joining a few more. */
export const READY_MS = 60_000;

export function startHeadless(workspace: Workspace, origin: string, room: string, name: string): HeadlessActor {
  const args = ["--room", room, "--server", origin, "--name", name, "--stdin", "--json"];
  return actorOf(startPeer(workspace, "validator", name, args, { stderr: "keep" }));
}

/** @param peer a validator with `--stdin` and `--json` */
export function actorOf(peer: Peer): HeadlessActor {
  const { name } = peer;
  return {
    ...peer,
    async submit(text) {
      const before = peer.of("accepted").length;
      peer.say(text);
      await expect.poll(() => peer.of("accepted").length, { message: `${name} takes ${text}` }).toBe(before + 1);
      return peer.of("accepted")[before]?.id ?? "";
    },
  };
}

/** A gateway whose port and folder stay the same over restarts. */
export async function startGateway(workspace: Workspace, origin: string, room: string, link = room) {
  const port = await freePort();
  const launch = { env: { GATEWAY_PORT: String(port) }, stdout: "ignore", stderr: "ignore" } as const;
  const run = () => startPeer(workspace, "gateway", `gateway-${port}`, ["--room", link, "--server", origin], launch);
  let gateway = run();
  return {
    table: `http://127.0.0.1:${port}/api/v1/tables/${room}`,
    kill: () => gateway.end("SIGKILL"),
    start(): void {
      gateway = run();
    },
  };
}

export async function expectValidating(actor: HeadlessActor): Promise<void> {
  await expect
    .poll(() => actor.of("mode").at(-1)?.mode, { message: `${actor.name} validates`, timeout: READY_MS })
    .toBe("validating");
}

/** Height → block id, as far as these processes told; two of them never told different ones. */
export function expectOneChain(actors: readonly HeadlessActor[]): ReadonlyMap<number, string> {
  const chain = new Map<number, string>();
  for (const { height, id } of actors.flatMap((actor) => actor.of("block"))) {
    expect(chain.get(height) ?? id, `one block at height ${height}`).toBe(id);
    chain.set(height, id);
  }
  return chain;
}

/** All have told of the block that the furthest of them has now. */
export async function expectSameHeight(actors: readonly HeadlessActor[]): Promise<void> {
  const height = Math.max(...actors.map((actor) => actor.of("block").at(-1)?.height ?? 0));
  for (const actor of actors)
    await expect
      .poll(() => actor.of("block").some((block) => block.height === height), {
        message: `${actor.name} reaches height ${height}`,
        timeout: READY_MS,
      })
      .toBe(true);
}

/** The transactions stand in blocks that this process told of. */
export async function expectSequenced(actor: HeadlessActor, ids: readonly string[]): Promise<void> {
  const missing = () => {
    const sequenced = new Set(finalIds(actor));
    return ids.filter((id) => !sequenced.has(id));
  };
  await expect.poll(missing, { message: `${actor.name} has every transaction final`, timeout: READY_MS }).toEqual([]);
}
