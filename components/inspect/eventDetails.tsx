"use client";
import { changesOf } from "@/components/inspect/selectors/viewDiff";
/** The details of an event: its fields and bytes, its cause, its effects, and what it changed in the view. */
import { useSelection } from "@/components/navigation/address";
import { Button } from "@/components/ui/button";
import { CopyButton } from "@/components/ui/copyButton";
import { Moment } from "@/components/ui/moment";
import { toHex } from "@/lib/base/bytes";
import { eventLine } from "@/lib/page/selectors/eventText";
import { useAsync } from "@/lib/page/state/useAsync";
import { useTab } from "@/lib/page/state/useTab";
import { MessageBytes } from "./messageBytes";
import { Missing } from "./missing";
import { Row, Rows, Section } from "./rows";

/** The effects of a message follow within this many events. */
const CAUSED_WITHIN = 400;
const CAUSED_MAX = 12;

export function EventDetails({ seq }: { readonly seq: number }) {
  const { history, player } = useTab();
  const isLooking = useArchived(seq);
  const event = history.eventAt(seq);
  if (event === undefined && isLooking) return <Missing>Searching the events stored in this browser.</Missing>;
  if (event === undefined) return <Missing>This event is not in this page's trace.</Missing>;
  const { causeSeq, at, type, seq: _, ...fields } = event;
  return (
    <>
      <p className="font-medium">{eventLine(event, history.tableAt(seq)).text}</p>
      <Button size="sm" className="mt-3" onClick={() => void player.seek(seq)}>
        Show this moment
      </Button>
      <Section title="Event">
        <Rows>
          <Row name="Type">{type}</Row>
          <Row name="Time">
            <Moment atMs={at} />
          </Row>
        </Rows>
      </Section>
      <Section title="Decoded">
        <CopyButton
          variant="ghost"
          size="sm"
          text={() => JSON.stringify(fields, whole, 2)}
          label="Copy everything"
          className="mb-1"
        >
          Copy everything
        </CopyButton>
        <pre className="overflow-x-auto rounded-md border border-line bg-page p-3 font-mono text-xs">
          {JSON.stringify(fields, shortened, 1)}
        </pre>
      </Section>
      {event.type === "message" && event.direction === "in" && <MessageBytes seq={seq} />}
      <Causes seq={seq} causeSeq={causeSeq} />
      <Changes seq={seq} />
    </>
  );
}

/** Loads the event from the archive if it is not in memory. @returns true until that is done */
function useArchived(seq: number): boolean {
  const { history } = useTab();
  const isHere = history.eventAt(seq) !== undefined;
  const looked = useAsync(async () => (isHere ? undefined : history.load(seq).then(() => seq)), [history, seq, isHere]);
  return looked !== seq;
}

function Causes({ seq, causeSeq }: { readonly seq: number; readonly causeSeq: number | null }) {
  const { history } = useTab();
  const caused = [];
  for (let at = seq + 1; at <= seq + CAUSED_WITHIN && caused.length < CAUSED_MAX; at++)
    if (history.eventAt(at)?.causeSeq === seq) caused.push(at);
  return (
    <>
      <Section title="Caused by">
        {causeSeq === null ? (
          <p className="text-muted text-sm">No earlier event: a timer or this validator itself caused it.</p>
        ) : (
          <EventLink seq={causeSeq} />
        )}
      </Section>
      {caused.length > 0 && (
        <Section title="Caused">
          {caused.map((each) => (
            <EventLink key={each} seq={each} />
          ))}
        </Section>
      )}
    </>
  );
}

function EventLink({ seq }: { readonly seq: number }) {
  const { history } = useTab();
  const [, select] = useSelection();
  const event = history.eventAt(seq);
  return (
    <button
      type="button"
      className="flex w-full gap-2 rounded-sm py-1 pointer-coarse:py-3 text-left text-sm hover:bg-hover"
      onClick={() => select({ type: "message", seq })}
    >
      <span className="shrink-0 font-mono text-faint text-xs leading-5">{seq}</span>
      <span className="underline decoration-dotted underline-offset-4">
        {event === undefined ? "no longer stored" : eventLine(event, history.tableAt(seq)).text}
      </span>
    </button>
  );
}

/** The changes of the view by this event. */
function Changes({ seq }: { readonly seq: number }) {
  const { history } = useTab();
  const before = history.stateAt(seq - 1);
  const after = history.stateAt(seq);
  if (before === undefined || after === undefined) return null;
  const changes = changesOf(before, after);
  return (
    <Section title="Changed in the view">
      {changes.length === 0 && <p className="text-muted text-sm">Nothing.</p>}
      <ul className="flex flex-col gap-1.5 font-mono text-xs">
        {changes.map((change) => (
          <li key={change.path} className="break-all">
            <span className="text-muted">{change.path}</span>
            {change.before !== undefined && <del className="block text-fail">{`− ${change.before}`}</del>}
            {change.after !== undefined && <ins className="block text-final no-underline">{`+ ${change.after}`}</ins>}
          </li>
        ))}
      </ul>
    </Section>
  );
}

/** Bytes that are displayed, because a certificate has many signatures. Copying takes all of them. */
const DISPLAYED_BYTES_MAX = 16;

const whole = (_key: string, value: unknown): unknown => (value instanceof Uint8Array ? toHex(value) : value);

function shortened(key: string, value: unknown): unknown {
  // Genesis version 3 has no limit on the log; its `maxLogSize` is only the largest exact integer.
  if (key === "maxLogSize" && value === Number.MAX_SAFE_INTEGER) return undefined;
  return value instanceof Uint8Array && value.length > DISPLAYED_BYTES_MAX
    ? `${toHex(value.subarray(0, DISPLAYED_BYTES_MAX))}… (${value.length} bytes)`
    : whole(key, value);
}
