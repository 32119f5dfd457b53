"use client";
/**
 * Seeing the table as another seat does. That page's own people decide whether it shows what has arrived there; then it
 * opens beside this one.
 */
import { Eye } from "lucide-react";
import { useEffect, useState } from "react";
import { usePerspective } from "@/components/navigation/perspective";
import { type Looking, useShell } from "@/components/navigation/shellState";
import { Bar } from "@/components/ui/bar";
import { Button } from "@/components/ui/button";
import { loadedAhead } from "@/components/ui/later";
import { toast } from "@/components/ui/toaster";
import { formatLook, type Look, parseLook, REFUSED_TEXTS } from "@/lib/page/state/history/looks";
import { isSame, peopleOf } from "@/lib/page/state/history/sharedView";
import type { Tab } from "@/lib/page/state/tab";
import { useTabState } from "@/lib/page/state/useTab";

/** Where nobody else can be at the table, there is nothing to ask. */
export function LookBars() {
  const own = usePerspective()?.own;
  const { looking } = useShell();
  if (own === undefined) return null;
  return (
    <>
      <AskedBar own={own} />
      {looking !== null && <AskingBar key={looking.person.seatKey} own={own} looking={looking} />}
    </>
  );
}

/** What became of this page's question. */
function AskingBar({ own: { session }, looking }: { readonly own: Tab; readonly looking: Looking }) {
  const { look } = useShell();
  const { person, round } = looking;
  const whom = useTabState((state) => peopleOf(state).find((it) => isSame(it, person))?.session ?? null);
  const [response, setResponse] = useState<Exclude<Look, { type: "ask" }> | null>(null);
  useEffect(() => {
    const looks = session.looks?.();
    if (whom === null || looks == null) return;
    const stop = looks.on(({ from, query }) => {
      const said = from === whom && query !== null ? parseLook(query) : null;
      if (said !== null && said.type !== "ask") setResponse(said);
    });
    looks.send(whom, formatLook({ type: "ask", round }));
    return stop;
  }, [session, whom, round]);
  const { name } = person;
  const [title, text] =
    response === null
      ? [
          `Asked ${name} to share their view`,
          whom === null ? "Not at the table right now." : "Waiting for them to accept.",
        ]
      : response.type === "shown"
        ? [`The table as ${name} sees it`, "The messages that their validator received, and when."]
        : [`${name} did not share their view`, REFUSED_TEXTS[response.why]];
  return (
    <div role="status">
      <Bar tone="plain" icon={<Eye />} title={title} text={text}>
        {response?.type === "shown" && (
          <Button size="sm" variant="primary" asChild>
            <a href={response.path} target="_blank" rel="noreferrer" onClick={() => look(null)}>
              Open in a new tab
            </a>
          </Button>
        )}
        <Button size="sm" variant="ghost" onClick={() => look(null)}>
          {response === null ? "Cancel" : "Dismiss"}
        </Button>
      </Bar>
    </div>
  );
}

interface Asked {
  readonly by: string;
  readonly look: Extract<Look, { type: "ask" }>;
}

/** Somebody asks this page; without a click it shows nothing. */
function AskedBar({ own }: { readonly own: Tab }) {
  const { session } = own;
  const self = useTabState((state) => state.self?.session ?? null);
  const members = useTabState((state) => state.members);
  const [asked, setAsked] = useState<readonly Asked[]>([]);
  const [refused, setRefused] = useState<ReadonlySet<string>>(new Set());
  useEffect(() => {
    const looks = self === null ? null : session.looks?.();
    return looks?.on(({ from, query }) => {
      const look = query === null ? null : parseLook(query);
      if (look?.type !== "ask") return;
      // Who was refused once is refused again without a question.
      if (refused.has(from)) return looks.send(from, formatLook({ type: "refused", why: "unwilling" }));
      setAsked((before) => [...before.filter(({ by }) => by !== from), { by: from, look }]);
    });
  }, [session, self, refused]);
  const [first] = asked.filter(({ by }) => members.some((it) => it.session === by));
  if (first === undefined) return null;
  const { by, look } = first;
  const name = members.find((it) => it.session === by)?.name ?? "";
  const respond = (said: Look) => session.looks?.()?.send(by as (typeof members)[number]["session"], formatLook(said));
  const done = () => setAsked((before) => before.filter((it) => it.by !== by));
  async function show(): Promise<void> {
    done();
    const path = await hand(own, look);
    if (path === null) toast(`Your view could not be shared with ${name}`, { description: REFUSED_TEXTS.unable });
    respond(path === null ? { type: "refused", why: "unable" } : { type: "shown", path });
  }
  return (
    <div role="status">
      <Bar
        tone="plain"
        icon={<Eye />}
        title={`${name} asks to see the table as you do`}
        text="This shares what your tab has recently received, usually the last 20 seconds: votes, transactions and names. Your keys are not shared."
      >
        <Button size="sm" onClick={() => void show()}>
          Show it
        </Button>
        <Button
          size="sm"
          variant="ghost"
          onClick={() => {
            done();
            setRefused(new Set([...refused, by]));
            respond({ type: "refused", why: "unwilling" });
          }}
        >
          No
        </Button>
      </Bar>
    </div>
  );
}

const loadMoments = loadedAhead(() =>
  Promise.all([import("@/lib/page/state/actions/moment"), import("@/lib/page/state/actions/momentLink")]),
);

/** Makes the moment; null if that fails. */
async function hand(own: Tab, { round }: Asked["look"]): Promise<string | null> {
  try {
    const [{ momentOfRound }, { momentPlatform, shareMoment }] = await loadMoments();
    const shared = await shareMoment(momentPlatform(window), momentOfRound(own, round));
    return shared.ok ? shared.value.path : null;
  } catch {
    return null;
  }
}
