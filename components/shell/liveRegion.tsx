"use client";
/** Announcements for screen readers: at most one sentence a round, and immediately if this validator has stopped. */

import { useEffect, useState } from "react";
import { useViewId } from "@/components/navigation/address";
import { countOf } from "@/lib/base/format";
import { useIsBeside } from "@/lib/page/state/four/useQuarter";
import { useVoting } from "@/lib/page/state/hooks/useVoting";
import { useDisplayed, useLab, useTab, useTabState } from "@/lib/page/state/useTab";
import { announcement } from "@/lib/trace/selectors/explain";

export function LiveRegion() {
  const { displayed, roundStepper } = useTab();
  const [sentence, say] = useState("");
  // Four quarters would all announce the same block. The one with the focus speaks, or else the first.
  const isBeside = useIsBeside();
  const stoppedWhy = useTabState((state) => (state.view.mode.type === "stopped" ? state.view.mode.detail : null));
  const [view] = useViewId();
  // A scenario that runs in the Lab announces the same rounds in its own words.
  const isNarrated = useLab(({ play }) => play?.state === "running") && view === "lab";
  // Subscribes to the store, so that the words are rendered in the same frame as the change.
  useEffect(
    () =>
      displayed.store.subscribe(({ view: now }, { view: before }) => {
        // The steps of a held round have their own sentences.
        const words = roundStepper.store.getState().held !== null ? "" : isNarrated ? null : announcement(before, now);
        if (words !== null) say(isBeside && !speaksForFour() ? "" : words);
      }),
    [displayed, roundStepper, isNarrated, isBeside],
  );
  return (
    <>
      <p aria-live="polite" className="sr-only">
        {sentence}
      </p>
      <QuorumNews isBeside={isBeside} />
      <p role="alert" className="sr-only">
        {stoppedWhy === null ? "" : `Your validator has stopped. ${stoppedWhy}`}
      </p>
    </>
  );
}

function speaksForFour(): boolean {
  const frames = [...window.parent.document.querySelectorAll("iframe")];
  return window.frameElement === (frames.find((it) => it === window.parent.document.activeElement) ?? frames[0]);
}

/** Apart from the news of rounds, which would replace it before it is read out. */
function QuorumNews({ isBeside }: { readonly isBeside: boolean }) {
  const voting = useVoting();
  const isLive = useDisplayed(({ held }) => !held);
  const [news, setNews] = useState({ isLost: false, words: "" });
  if (voting.uncounted !== undefined && news.words !== "") setNews({ ...news, words: "" });
  if (isLive && voting.quorum === (news.isLost ? "present" : "missing"))
    setNews(
      news.isLost
        ? { isLost: false, words: "The quorum is back." }
        : {
            isLost: true,
            words: `The table has no quorum, and waits until ${countOf(voting.need, "validator votes", "validators vote")}.`,
          },
    );
  return (
    <p aria-live="polite" className="sr-only">
      {news.words !== "" && (!isBeside || speaksForFour()) && news.words}
    </p>
  );
}
