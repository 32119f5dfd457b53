"use client";
/** Following what somebody else at the table opens, and telling those who follow this page. */
import { Eye } from "lucide-react";
import { useEffect } from "react";
import { useSharedView } from "@/components/navigation/chainAddress";
import { useShell } from "@/components/navigation/shellState";
import { Bar } from "@/components/ui/bar";
import { Button } from "@/components/ui/button";
import { toast } from "@/components/ui/toaster";
import { isSame, peopleOf } from "@/lib/page/state/history/sharedView";
import { useTab, useTabState } from "@/lib/page/state/useTab";

/** Well before the other page forgets who follows it. */
const ASK_AGAIN_MS = 20_000;

export function FollowBar() {
  const { session } = useTab();
  const { following, follow } = useShell();
  const self = useTabState((state) => state.self?.session ?? null);
  const people = useTabState(peopleOf);
  const followed = people.find((it) => following !== null && isSame(it, following))?.session ?? null;
  const [sight, show] = useSharedView();
  useEffect(() => {
    if (self !== null) session.sharedViews?.()?.display(sight);
  }, [session, self, sight]);
  useEffect(() => {
    const sharedViews = self === null ? null : session.sharedViews?.();
    return sharedViews?.on((event) => {
      if (event.type === "seen") return event.from === followed ? show(event.query) : undefined;
      const { members } = session.store.getState();
      const name = members.find((it) => it.session === event.by)?.name ?? "Someone";
      toast(`${name} follows you`, { description: "Views that you open also open on their page." });
    });
  }, [session, self, followed, show]);
  useEffect(() => {
    const sharedViews = self === null ? null : session.sharedViews?.();
    if (followed === null || sharedViews == null) return;
    sharedViews.ask(followed);
    const timer = setInterval(() => sharedViews.ask(followed), ASK_AGAIN_MS);
    return () => clearInterval(timer);
  }, [session, self, followed]);
  if (following === null) return null;
  return (
    <Bar
      tone="plain"
      icon={<Eye />}
      title={`Following ${following.name}`}
      text={followed === null ? "Not at the table right now." : "Views that they open also open here."}
    >
      <Button size="sm" onClick={() => follow(null)}>
        Stop following
      </Button>
    </Bar>
  );
}
