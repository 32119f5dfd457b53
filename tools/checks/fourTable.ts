/** Test support: a simulated table of four, with the recording that each validator's page would have. */

import { contentIn } from "@/extras/sandbox/blocks";
import { advance, createSandbox, idOfNext, perform, type Seen, wallMs } from "@/extras/sandbox/table";
import { present } from "@/lib/base/assert";
import { txLine } from "@/lib/page/selectors/blockRow";
import type { Stage } from "@/lib/page/selectors/roundSteps";
import type { Moment, Recording } from "@/lib/page/state/history/explainTogether";
import { viewAtStep } from "@/lib/page/state/history/roundStepper";
import type { TxId } from "@/lib/protocol/chain/ids";
import { advance as advancePlay, beginPlay, type Play, withResult } from "@/lib/scenarios/play";
import type { Scenario } from "@/lib/scenarios/scenario";
import { createHistory } from "@/lib/trace/history";
import type { View } from "@/lib/trace/view";
import { type Command, SETTINGS, type Settings } from "@/lib/validator/port/sandbox";

export const SEATS = [0, 1, 2, 3];
/** As often as the lab looks at a live table. */
const POLL_MS = 100;

export type FourTable = ReturnType<typeof createFourTable>;

/** @param skewsMs how far each validator's clock is ahead */
export function createFourTable(settings: Partial<Settings>, skewsMs: readonly number[] = []) {
  const sandbox = createSandbox({ ...SETTINGS, seats: 4, named: true, ...settings });
  const { world } = sandbox;
  present(world.recording, "a recorded world").messagesOf = null;
  for (const host of world.hosts) Object.assign(host.clock, { offsetMs: skewsMs[host.index] ?? 0 });
  const viewOf = (seat: number): View => present(sandbox.views[seat], "a view");
  const histories = SEATS.map(() => createHistory(null));
  const reload = (seat: number): void => histories[seat]?.restart(viewOf(seat));
  SEATS.forEach(reload);
  /** The time on the sender's clock at which the simulator's network first got a message. */
  const sentAt = new Map<string, number>();
  const typed: TxId[] = [];

  function record(seen: readonly Seen[]): void {
    for (const { host, event } of seen) {
      histories[host]?.take([event]);
      if (event.type !== "message" || event.direction !== "out") continue;
      const key = keyOf(host, event.of, event.height, event.round);
      if (!sentAt.has(key)) sentAt.set(key, event.at);
    }
  }
  const order = (command: Command): void => record(perform(sandbox, command));
  const pass = (ms: number): void => record(advance(sandbox, world.nowMs + ms));
  const tip = (): number => Math.max(...SEATS.map((seat) => viewOf(seat).tip.height));
  function submit(seat: number, text: string): TxId {
    const id = present(idOfNext(sandbox, { type: "submit", seat, text }), "the ID of a text");
    order({ type: "submit", seat, text });
    return id;
  }

  return {
    ...{ order, pass, tip, reload, sentAt },
    recordings: histories.map((history, seat): Recording | null => ({
      history,
      payments: {
        typed: () => typed,
        async read(id) {
          const content = contentIn(present(world.hosts[seat], "a host"), id);
          return content ? txLine({}, content.tx) : undefined;
        },
      },
    })),
    type: (seat: number, text: string): TxId => typed[typed.push(submit(seat, text)) - 1] as TxId,
    untilNextBlock(): void {
      for (const from = tip(); SEATS.some((seat) => viewOf(seat).tip.height === from); ) pass(10);
    },
    /** Plays the scenario to its end, as the first quarter does. */
    play(scenario: Scenario): Play {
      const views = () => new Map(sandbox.views.entries());
      const nowMs = () => wallMs(sandbox) + (skewsMs[0] ?? 0);
      const sight = () => ({ nowMs: nowMs(), view: viewOf(0), cast: [1, 2, 3, 0], liars: [], views: views() });
      let play = beginPlay(scenario, sight());
      for (; play.state === "running"; pass(POLL_MS)) {
        const next = advancePlay(play, sight());
        play = next.play;
        for (const act of next.acts)
          if (act.type === "inject") order(act);
          else if (act.type === "submit")
            play = withResult(play, { seat: act.seat, id: submit(act.seat, act.text), duplicate: false });
      }
      return play;
    },
    /** Every round that a validator has entered, after the first height. */
    rounds() {
      const marks = histories.flatMap((history) => history.marks()).filter(({ height }) => height > 1);
      return [...new Map(marks.map((mark) => [`${mark.height}/${mark.round}`, mark])).values()];
    },
    /** The view that each quarter displays. */
    pictures: (height: number, stage: Stage, moments: readonly (Moment | null)[]) =>
      moments.map((it, seat) => it && viewAtStep(present(histories[seat]?.stateAt(it.seq), "a view"), height, stage)),
  };
}

const keyOf = (seat: number, kind: string, height: number | null, round: number | null): string =>
  `${kind} of seat ${seat} in #${height} round ${round}`;

/** The messages that one picture shows, although their sender's picture is from before they were sent. */
export function unsentIn({ sentAt }: FourTable, views: readonly (View | null)[]): string[] {
  return views.flatMap((view, seat) =>
    (view === null ? [] : messagesIn(view)).flatMap(({ from, key, height, isCommitment }) => {
      const sender = views[from];
      if (!sender || from === seat) return [];
      const isEarly = (sentAt.get(key) ?? 0) > sender.at;
      // P5: a commitment may have been sent during the height before.
      const isUnseen = !isCommitment && sender.height <= height && !messagesIn(sender).some((it) => it.key === key);
      return isEarly || isUnseen ? [`seat ${seat} shows the ${key}`] : [];
    }),
  );
}

function messagesIn({ height, rounds, blocks }: View) {
  const message = (from: number, kind: string, at: number, round: number | null) => ({
    from,
    key: keyOf(from, kind, at, round),
    height: at,
    isCommitment: kind === "commitment",
  });
  const block = blocks.at(-1);
  return [
    ...rounds.flatMap(({ round, committer, drawn, proposal, attested, finality, nullified }) => [
      ...(drawn === null ? [] : [message(committer, "commitment", height, round)]),
      ...(proposal === null ? [] : [message(proposal.proposer, "propose", height, round)]),
      ...attested.map(({ seat }) => message(seat, "attest", height, round)),
      ...finality.map(({ seat }) => message(seat, "finality", height, round)),
      ...nullified.map(({ seat }) => message(seat, "nullify", height, round)),
    ]),
    ...(block?.signers ?? []).map((seat) => message(seat, "finality", block?.height ?? 0, block?.finalRound ?? null)),
  ];
}
