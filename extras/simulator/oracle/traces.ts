/** S39: whatever a correct host admits, the replay page can read its trace. Checked in runs with the dial `boundaries`. */
import { type Host, isCorrect, type World } from "@/extras/simulator/world/world";
import { agenda } from "@/lib/trace/agenda";
import { BEFORE_ALL, reduceAll } from "@/lib/trace/reduce";
import { readBase } from "@/lib/trace/traceBase";
import { readEvent } from "@/lib/trace/traceEvents";
import type { NodeInput } from "@/lib/validator/machine/state/effect";
import { agendaViewOf } from "@/lib/validator/recording/agenda";
import { fail } from "./state";

/** A trace file can begin with the view after any event, but reading a view costs as much as hundreds of events. */
const VIEW_EVERY = 500;

export function judgeTraces({ config, recording, hosts }: World): void {
  if (!config.boundaries || recording === null) return;
  for (const host of hosts.filter(isCorrect)) {
    const events = recording.lines.flatMap((line) =>
      line.type === "host" && line.host === host.index ? line.event : [],
    );
    for (const event of events) {
      const read = readEvent(event, event.seq);
      if (!read.ok) unreadable(host, read.error);
    }
    let view = BEFORE_ALL;
    for (let at = 0; at < events.length; at += VIEW_EVERY) {
      view = reduceAll(view, events.slice(at, at + VIEW_EVERY));
      const read = readBase(view);
      if (!read.ok) unreadable(host, read.error);
    }
  }
}

/** A real validator also traces its agenda, which repeats what the standings of its peers say. */
export function judgeAgenda({ config }: World, host: Host, input: NodeInput): void {
  if (!config.boundaries || host.node === null || input.type !== "message" || input.message.type !== "standing") return;
  const error = agenda(agendaViewOf(host.node), "agenda");
  if (error !== null) unreadable(host, error);
}

const unreadable = ({ index }: Host, error: string): never =>
  fail("S39", `the trace of host ${index} is unreadable: ${error}`);
