"use client";
/** The bar above a recording: whose it is, and the result of its verification. */
import { Check, FileClock, LoaderCircle, Play, TriangleAlert } from "lucide-react";
import { Button } from "@/components/ui/button";
import { countOf } from "@/lib/base/format";
import type { Replay } from "@/lib/page/state/tab";
import { useLastSeq, usePlayer, useProof, useTab, useView } from "@/lib/page/state/useTab";
import { describeCover } from "@/lib/trace/proof";
import { seatName } from "@/lib/trace/selectors/rounds";
import { useReplayActions } from "./replayControls";

export function ReplayBar({ replay }: { readonly replay: Replay }) {
  const actions = useReplayActions();
  const isMoment = isMomentFile(replay);
  return (
    <section
      aria-label="Replay"
      className="flex flex-wrap items-center gap-x-4 gap-y-2 border-frozen/40 border-b bg-frozen/10 px-4 py-2 text-sm tile:gap-y-0 tile:py-0.5 tile:text-xs"
    >
      <span className="flex items-center gap-3">
        <FileClock className="size-4 text-frozen" aria-hidden />
        <Whose replay={replay} />
      </span>
      {isMoment ? <PlayAll /> : <ProofText replay={replay} />}
      {actions?.close == null ? (
        <a href="/" className="ml-auto underline underline-offset-4">
          What is Roundtable?
        </a>
      ) : (
        <Button size="sm" className="ml-auto" onClick={actions.close}>
          Open another
        </Button>
      )}
    </section>
  );
}

const isMomentFile = ({ file: { of } }: Replay): boolean => of.type === "tab" && of.shown !== undefined;

/** Plays a moment from its beginning: whoever is sent one need not know the controls. */
function PlayAll() {
  const { player, history } = useTab();
  async function play(): Promise<void> {
    await player.seek(history.range().first);
    player.toggle();
  }
  return (
    <Button size="sm" variant="primary" onClick={() => void play()}>
      <Play /> Play from the beginning
    </Button>
  );
}

function Whose({ replay }: { readonly replay: Replay }) {
  const { file, perspective } = replay;
  const { roomCode } = useTab();
  const actions = useReplayActions();
  const name = useView(({ table }) => table?.name ?? roomCode);
  const last = useLastSeq();
  const seq = usePlayer((state) => state.seq) ?? last;
  const { of, perspectives } = file;
  const seer = useView((view) => {
    const known = perspectives[0]?.name ?? "";
    const called = of.type === "tab" && of.seat !== null ? seatName(view, of.seat) : known;
    return called.toLowerCase().includes(known) ? called : `${called}, ${known}`;
  });
  return (
    <span className="flex flex-wrap items-center gap-x-2">
      <b className="font-semibold">
        {of.type === "run"
          ? `Simulated run, seed ${of.seed}`
          : isMomentFile(replay)
            ? `A moment of ${name}`
            : `Replay of ${roomCode}`}
      </b>
      {perspectives.length > 1 ? (
        <select
          aria-label="Seen by"
          value={perspective}
          onChange={({ target }) => actions?.setPerspective(Number(target.value))}
          className="touchable h-7 rounded-md border border-line bg-raised px-1.5"
        >
          {perspectives.map(({ name }, at) => (
            <option key={name} value={at}>
              {name}
            </option>
          ))}
        </select>
      ) : (
        <span className="text-muted">{`seen by ${seer}`}</span>
      )}
      <span className="text-muted">{`event ${seq} of ${last}`}</span>
      {of.type === "run" && of.violation !== null && <span className="text-fail">{of.violation}</span>}
    </span>
  );
}

function ProofText({ replay }: { readonly replay: Replay }) {
  const proof = useProof(replay);
  switch (proof.type) {
    case "checking":
      return (
        <span className="flex items-center gap-2 text-muted" role="status">
          <LoaderCircle className="size-4" aria-hidden /> Verifying…
        </span>
      );
    case "none":
      return (
        <span className="text-muted" role="status">
          ? No inputs were recorded, so the decisions cannot be verified.
        </span>
      );
    case "unknown":
      return (
        <span className="min-w-0 break-words text-muted" role="status">
          {`? The trace could not be verified: ${proof.detail}.`}
        </span>
      );
    case "other rules":
      return (
        <span className="min-w-0 break-words text-muted" role="status">
          {`? Recorded under ${proof.recorded < proof.here ? "older" : "newer"} rules (version ${proof.recorded}, this page has ${proof.here}): the decisions cannot be verified here.`}
        </span>
      );
    case "alike":
      return (
        <span className="flex flex-wrap items-center gap-x-2 text-final" role="status">
          <Check className="size-4" aria-hidden />
          {`Re-ran ${countOf(proof.steps, "step")}: the results match`}
          {proof.covered !== null && <span className="text-muted">{describeCover(proof.covered)}</span>}
          <code className="font-mono text-xs">{`digest ${proof.digest}`}</code>
        </span>
      );
    case "differs":
      return (
        <span className="flex min-w-0 items-center gap-2 text-fail" role="alert">
          <TriangleAlert className="size-4 shrink-0" aria-hidden />
          <span className="min-w-0 break-words">
            {`The decisions differ from the recording${proof.line === null ? "" : `, first at line ${proof.line}`}: ${proof.detail}`}
          </span>
        </span>
      );
  }
}
