"use client";

/** The Learn view: explains the protocol with the current round, the symbols, the terms, and this tab's checks. */

import { useState } from "react";
import { Sentence } from "@/components/live/sentence";
import { RuleLinks } from "@/components/navigation/ruleLinks";
import { Scroller } from "@/components/ui/scroller";
import { Segmented } from "@/components/ui/segmented";
import { GLOSSARY } from "@/lib/page/state/display/glossary";
import { Checked } from "./checked";
import { Legend } from "./legend";
import { PaperTerms } from "./paperTerms";
import { Phases } from "./phases";
import { Questions } from "./questions";

export const LearnView = () => (
  <Scroller label="Learn" className="min-h-0 flex-1 overflow-y-auto p-4">
    <div className="mx-auto flex max-w-4xl flex-col gap-10 pb-8">
      <div>
        <h2 className="font-semibold text-xl">How a block becomes final, live</h2>
        <Sentence className="my-2 max-w-none!" />
        <Phases />
      </div>
      <Questions />
      <PaperTerms />
      <Checked />
      <Legend />
      <Glossary />
    </div>
  </Scroller>
);

/** The glossary, in plain or technical terms. */
function Glossary() {
  const [way, setWay] = useState<"plain" | "technical">("plain");
  return (
    <div>
      <div className="flex flex-wrap items-center justify-between gap-3">
        <h2 className="font-semibold text-xl">Glossary</h2>
        <Segmented
          label="Glossary"
          value={way}
          onChange={setWay}
          options={[
            { value: "plain", label: "Plain" },
            { value: "technical", label: "Technical" },
          ]}
          className="w-56"
        />
      </div>
      <dl className="mt-3 flex flex-col divide-y divide-line">
        {GLOSSARY.map((term) => (
          <div key={term.word} className="grid gap-x-6 gap-y-1 py-2.5 sm:grid-cols-[11rem_1fr]">
            <dt className="font-medium">{term.word}</dt>
            <dd className="max-w-prose text-muted">
              <RuleLinks text={term[way]} />
            </dd>
          </div>
        ))}
      </dl>
    </div>
  );
}
