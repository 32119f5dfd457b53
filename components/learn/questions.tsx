"use client";
/** Six questions about the protocol, each with its answer for this table and a button that plays its scenario. */
import { Play } from "lucide-react";
import { useViewId } from "@/components/navigation/address";
import { useSandboxLink } from "@/components/navigation/routes";
import { RuleLinks } from "@/components/navigation/ruleLinks";
import { Button } from "@/components/ui/button";
import { useMayChange } from "@/lib/page/state/actions/requests";
import { sandboxHref } from "@/lib/page/state/lab/labOffer";
import { useTab, useView } from "@/lib/page/state/useTab";
import { listedOf } from "@/lib/scenarios/groups";
import type { Scenario } from "@/lib/scenarios/scenario";
import { reasonFor, type Topic } from "@/lib/trace/selectors/reasons";

/** A smaller table tolerates no fault, so the answers would show nothing. */
const SMALLEST = { n: 4, q: 3 };

const questionsAt = (
  n: number,
  q: number,
): readonly (readonly [question: string, topic: Topic, ...scenarios: string[]])[] => [
  ["Why a VRF (verifiable random function)?", "draw", "forged-vrf"],
  [`Why must ${q} of ${n} sign?`, "quorum", "majority", "short-of-quorum"],
  ["Why two kinds of signature?", "finality", "one-round", "carried"],
  ["Can a paused proposer wake up and fork the chain?", "giveUp", "proposer-silent"],
  [`Why do ${Math.floor(n / 2)} of ${n} wait?`, "wait", "partition"],
  ["What can a liar do?", "liar", "equivocation", "fork"],
];

export function Questions() {
  const own = useView(({ table }) => (table !== null && table.f > 0 ? { n: table.n, q: table.q } : null));
  const { n, q } = own ?? SMALLEST;
  return (
    <section aria-label="Why">
      <h2 className="font-semibold text-xl">Why it works this way</h2>
      {own === null && (
        <p className="mt-1 text-muted text-sm">{`The numbers are those of a table of ${n}, the smallest that survives a fault.`}</p>
      )}
      <dl className="mt-3 grid gap-3 sm:grid-cols-2">
        {questionsAt(n, q).map(([question, topic, ...ids]) => {
          const { text, rule } = reasonFor(topic, n);
          return (
            <div key={topic} className="flex flex-col gap-1.5 rounded-md border border-line p-3">
              <dt className="font-medium">{question}</dt>
              <dd className="flex-1 text-muted text-sm">
                <RuleLinks text={`${topic === "giveUp" ? "No. " : ""}${text} (${rule})`} />
              </dd>
              <dd className="flex flex-wrap gap-2">
                {ids
                  .flatMap((id) => listedOf(id) ?? [])
                  .map((scenario) => (
                    <PlayButton key={scenario.id} scenario={scenario} />
                  ))}
              </dd>
            </div>
          );
        })}
      </dl>
    </section>
  );
}

const WRAPS = "h-auto! min-h-7 max-w-full whitespace-normal! py-1 text-left";

/** Plays the scenario at this table if it can, and otherwise in a sandbox. */
function PlayButton({ scenario }: { readonly scenario: Scenario }) {
  const { lab, replay, isSandbox } = useTab();
  const [, go] = useViewId();
  const linkTo = useSandboxLink();
  const mayChange = useMayChange();
  // Its requirements may be met with any block.
  const playsHere = useView(() => lab.unmet(scenario) === null) && mayChange && replay === undefined;
  const { title } = scenario;
  function play(): void {
    lab.run(scenario);
    go("lab");
  }
  return playsHere ? (
    <Button size="sm" className={WRAPS} aria-label={`Play: ${title}`} onClick={play}>
      <Play /> {title}
    </Button>
  ) : (
    <Button size="sm" className={WRAPS} asChild>
      {/* A validator must stay at its table. */}
      <a
        href={linkTo(sandboxHref(scenario))}
        target={isSandbox ? undefined : "_blank"}
        aria-label={`Play in a sandbox: ${title}`}
      >
        <Play /> {title}
      </a>
    </Button>
  );
}
