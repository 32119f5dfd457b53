/** P22: what a liar sends in place of an honest response to `wantAnchor`. Liars keep lying after healing. */
import type { AnchorChoice } from "@/extras/simulator/hosts/history";
import { chance, pick, type Random } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import type { Host, World } from "@/extras/simulator/world/world";
import type { Anchor, WireMessage } from "@/lib/protocol/wire/message";
import { injectFault } from "./draws";
import { retimed, withForgedSignatures } from "./historyFaults";

/** @param responseFor builds the response with another anchor */
export function falsifiedAnchor(
  world: World,
  host: Host,
  honest: Anchor,
  responseFor: (choice: AnchorChoice) => WireMessage,
): Anchor {
  const { window, params, amendments } = world.config;
  if (window === undefined || !host.liar) return honest;
  const random = streamOf(world, `false anchors ${host.index}`);
  if (!chance(random, window.lies)) return honest;
  const which = `${random.purpose}#${random.counter}`;
  if (amendments?.hides === "parameters")
    return honest.steps.length > 0 && injectFault(world, "hidden amendment", which)
      ? { ...honest, steps: falseParamsIn(honest) }
      : honest;
  const [, first, second] = host.node?.sets ?? [];
  if (amendments?.hides === "first step" && first !== undefined && second !== undefined) {
    const older = responseFor({ heightMax: second.from - 1 });
    if (older.type !== "anchor" || !injectFault(world, "hidden amendment", which)) return honest;
    return { ...older, steps: older.steps.filter(({ header }) => header.height >= first.from) };
  }
  const hiding = honest.steps.some((step) => step.params) && chance(random, 0.7) && withHiddenAmendment(random, honest);
  if (hiding) return injectFault(world, "hidden amendment", which) ? hiding : honest;
  // Everything in such an anchor is true, but less than a window follows its block.
  if (chance(random, 0.4)) {
    const recent = responseFor({ dedupWindow: pick(random, [1, (params.dedupWindow ?? 0) - 1]) });
    return recent.type === "anchor" && recent.start !== null && injectFault(world, "too recent anchor", which)
      ? recent
      : honest;
  }
  const sent = honest.start === null ? withFalseSteps(random, honest) : withFalseStart(random, honest);
  if (sent === null) return honest;
  const omitsAmendment = sent.steps.length < honest.steps.length && honest.steps[0]?.params !== undefined;
  return injectFault(world, omitsAmendment ? "hidden amendment" : "false anchor", which) ? sent : honest;
}

const falseParamsIn = (anchor: Anchor): Anchor["steps"] =>
  anchor.steps.map((step) => (step.params ? { ...step, params: { ...step.params, maxBlockTxs: 1_234 } } : step));

/** Omits one step, or gives the steps other parameters or none. */
function withHiddenAmendment(random: Random, anchor: Anchor): Anchor {
  const omitted = pick(random, anchor.steps);
  const steps = pick(random, [
    anchor.steps.filter((step) => step !== omitted),
    falseParamsIn(anchor),
    anchor.steps.map(({ params: _, ...step }) => step),
  ]);
  return { ...anchor, steps };
}

function withFalseSteps(random: Random, anchor: Anchor): Anchor | null {
  const [first, ...rest] = anchor.steps;
  if (first === undefined) return null;
  const signatures = first.certificate.signatures.map(() => new Uint8Array(64));
  const steps = pick(random, [
    rest,
    [{ ...first, seats: first.seats.toReversed() }, ...rest],
    [{ ...first, certificate: { ...first.certificate, signatures } }, ...rest],
  ]);
  return { ...anchor, steps };
}

function withFalseStart(random: Random, anchor: Anchor): Anchor | null {
  const { start } = anchor;
  if (start === null) return null;
  const { block, head, edge } = start;
  const falseEdge = { edge: edge.map((tile) => tile.map((byte) => byte ^ 1)) };
  const changed = pick(random, [
    falseEdge,
    falseEdge,
    { block: retimed(block) },
    { block: withForgedSignatures(block) },
    { block: { ...block, body: block.body.toReversed() } },
    { head: { ...head, header: { ...head.header, logSize: head.header.logSize + 1 } } },
  ]);
  return { ...anchor, start: { ...start, ...changed } };
}
