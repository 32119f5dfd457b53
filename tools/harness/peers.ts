/** Headless validators and gateways as processes on loopback. Each has a data folder that outlives the process. */
import { join } from "node:path";
import type { HeadlessEvent } from "@/extras/headless/events";
import { commandArgs } from "@/lib/cli/restarts";
import type { Launch, Started } from "./process";
import type { Workspace } from "./workspace";

type Told<T extends HeadlessEvent["event"]> = Extract<HeadlessEvent, { event: T }> & { readonly at: string };
type Events = ReturnType<typeof eventsOf>;

export interface Peer extends Started, Events {
  readonly name: string;
  readonly folder: string;
}

/** Without a supervisor, a signal reaches the peer itself, and no restart hides a crash. */
export const UNSUPERVISED = { ROUNDTABLE_SUPERVISE: "0" };

/** @param name of the data folder, so a second start under the same name resumes the first */
export function startPeer(
  workspace: Workspace,
  command: "validator" | "gateway",
  name: string,
  args: readonly string[],
  launch: Launch = {},
): Peer {
  const folder = join(workspace.folder, name);
  const started = workspace.start(process.execPath, [...commandArgs(command), "--data", folder, ...args], {
    ...launch,
    env: { DATABASE_URL: "", GATEWAY_HOST: "127.0.0.1", GATEWAY_PORT: "0", ...launch.env },
  });
  return { ...started, ...eventsOf(started), name, folder };
}

/** Reads the output of a validator with `--json`. Every line must be JSON. */
export function eventsOf({ out }: Started) {
  const events: Told<HeadlessEvent["event"]>[] = [];
  /** Oldest first. */
  function told(): readonly Told<HeadlessEvent["event"]>[] {
    for (const line of out.slice(events.length)) events.push(JSON.parse(line));
    return events;
  }
  const of = <T extends HeadlessEvent["event"]>(type: T) => told().filter((it): it is Told<T> => it.event === type);
  return { told, of };
}

/** The transaction IDs of the blocks that a validator has reported, in order. */
export const finalIds = (peer: Peer): string[] => peer.of("block").flatMap(({ txIds }) => txIds);
