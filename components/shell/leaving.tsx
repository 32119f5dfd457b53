"use client";
/**
 * Asks before leaving the page abandons pending transactions, and before this validator leaves
 * the network.
 */

import { LogOut } from "lucide-react";
import { useEffect, useRef, useState } from "react";
import { useShell } from "@/components/navigation/shellState";
import { describeLeave, handOverChoices, isHandingOver, lossOf } from "@/components/notices/leaving";
import { Bar } from "@/components/ui/bar";
import { Button } from "@/components/ui/button";
import { Dialog } from "@/components/ui/dialog";
import { errorToast } from "@/components/ui/toaster";
import { useMayChange } from "@/lib/page/state/actions/requests";
import { leaveFor, quarterHost } from "@/lib/page/state/four/quarter";
import { usePayments } from "@/lib/page/state/hooks/usePayments";
import { useLiveView, useTab, useTabState } from "@/lib/page/state/useTab";

export function Leaving() {
  const { session, isSandbox } = useTab();
  const { dialog, open } = useShell();
  const [href, ask] = useState<string | null>(null);
  // The sample payments of a quarter run unasked, and one is pending most of the time.
  const isSampling = usePayments().isOn && quarterHost() !== null;
  const isLossy = useTabState((state) => !isSandbox && !isSampling && lossOf(state) !== null);
  // The words change with every transaction, so only an open dialog reads them.
  const loss = useTabState((state) => (href === null ? null : lossOf(state)));
  const consequences = useTabState((state) => (dialog === "leave" ? describeLeave(state) : ""));
  const choices = useLiveView((view) => (dialog === "leave" ? handOverChoices(view) : []));
  const mayChange = useMayChange();
  const seat = useLiveView((view) => view.seat);
  const isGivingUp = useTabState(isHandingOver);
  const isSure = useRef(false);
  useEffect(() => (isLossy ? guard(ask, isSure) : undefined), [isLossy]);
  return (
    <>
      <Question
        title="Leave this page?"
        text={loss ?? "Leaving now loses nothing."}
        isOpen={href !== null}
        onStay={() => ask(null)}
        onLeave={() => {
          isSure.current = true;
          leaveFor(href ?? "/");
        }}
      >
        <Button
          onClick={() => {
            window.open(href ?? "/", "_blank", "noreferrer");
            ask(null);
          }}
        >
          Open it in a new tab
        </Button>
      </Question>
      <Question
        title="Leave the network?"
        text={consequences}
        isOpen={dialog === "leave"}
        onStay={() => open(null)}
        onLeave={() => {
          open(null);
          session.leave();
        }}
        below={
          mayChange &&
          choices.map(({ successor, label, effect }) => (
            <div key={successor} className="mt-4 flex flex-col items-start gap-2 border-line border-t pt-4">
              <p className="text-muted text-sm [overflow-wrap:anywhere]">{effect}</p>
              <Button
                aria-label={label}
                onClick={() => {
                  open(null);
                  // P31: the user has read the successor's key, so the handover is also a vouch.
                  const asked =
                    successor === null || seat === null
                      ? session.seats.handOver(successor)
                      : session.seats.vouch(successor, seat);
                  asked.catch(({ message }: Error) => errorToast(message));
                }}
              >
                Leave for good
              </Button>
            </div>
          ))
        }
      />
      {isGivingUp && (
        <Bar
          tone="plain"
          icon={<LogOut />}
          title="Handing over …"
          text="Keep this tab open until the handover is complete. Your pending transactions become final first; the handover then takes a few blocks."
        />
      )}
    </>
  );
}

interface QuestionProps {
  readonly title: string;
  readonly text: string;
  readonly isOpen: boolean;
  readonly onStay: () => void;
  readonly onLeave: () => void;
  /** An alternative without a loss. */
  readonly children?: React.ReactNode;
  /** Further choices, each with its own explanation. */
  readonly below?: React.ReactNode;
}

const Question = ({ title, text, isOpen, onStay, onLeave, children, below }: QuestionProps) => (
  <Dialog open={isOpen} onOpenChange={(it) => !it && onStay()} title={title} description={text}>
    <div className="flex flex-wrap justify-end gap-2">
      <Button variant="ghost" onClick={onStay}>
        Stay
      </Button>
      {children}
      <Button variant="danger" onClick={onLeave}>
        Leave
      </Button>
    </div>
    {below}
  </Dialog>
);

/** The buttons of blocks have an address too, for another tab, but a click opens the block in this page. */
const LEADS_AWAY = "a[href]:not([role=button])";

/** Intercepts navigation away from this page. @param ask called with its destination */
function guard(ask: (href: string) => void, isSure: { readonly current: boolean }): () => void {
  const end = new AbortController();
  const { signal } = end;
  const isAway = (url: string) => new URL(url).pathname !== window.location.pathname;
  // For a reload or a closed tab only the browser can ask.
  window.addEventListener("beforeunload", (event) => isSure.current || event.preventDefault(), { signal });
  const onClick = (event: MouseEvent) => {
    const link = event.target instanceof Element ? event.target.closest<HTMLAnchorElement>(LEADS_AWAY) : null;
    const isElsewhere = event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
    if (link === null || isElsewhere || link.target === "_blank" || link.download !== "" || !isAway(link.href)) return;
    event.preventDefault();
    event.stopPropagation();
    ask(link.href);
  };
  // In the capture phase, before React handles links within the site.
  document.addEventListener("click", onClick, { signal, capture: true });
  // Going back to a page of this site is no reload either. Not every browser has this interface.
  const { navigation } = window as Partial<Pick<Window, "navigation">>;
  const onNavigate = (event: NavigateEvent) => {
    const { url, sameDocument } = event.destination;
    if (event.navigationType !== "traverse" || !sameDocument || !event.cancelable || !isAway(url)) return;
    event.preventDefault();
    ask(url);
  };
  navigation?.addEventListener("navigate", onNavigate, { signal });
  return () => end.abort();
}
