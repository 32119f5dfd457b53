"use client";
/** P42: the peers in the room that have a key but may not read, and the two ways in which a validator lets them in. */
import { Refusal } from "@/components/amendments/parts";
import { Section } from "@/components/inspect/rows";
import { useValidatorsTab } from "@/components/navigation/address";
import { Button } from "@/components/ui/button";
import { accessSeekers } from "@/lib/page/selectors/readers";
import { useAsking, useIsOperator } from "@/lib/page/state/actions/requests";
import { useTab, useTabState } from "@/lib/page/state/useTab";

export function AccessRequests() {
  const { seats } = useTab().session;
  const seekers = useTabState(accessSeekers);
  const isOperator = useIsOperator();
  const [, show] = useValidatorsTab();
  const { refusal, ask } = useAsking();
  if (seekers.length === 0 || !isOperator) return null;
  async function list(key: (typeof seekers)[number]["key"]): Promise<void> {
    const amendment = { values: [], keys: [{ list: "readers", key, isListed: true }] } as const;
    if (await ask(() => seats.request({ type: "motion", motion: { type: "amend", amendment } }))) show("amendments");
  }
  return (
    <div className="px-4">
      <Section title="Asking for access">
        <p className="mb-2 max-w-prose text-muted text-sm">
          Anyone can choose a name, so compare the key. Listing a reader needs a quorum. One vouch lets a newcomer read
          for 7 days.
        </p>
        <ul className="flex flex-col gap-3">
          {seekers.map(({ name, key }) => (
            <li key={key} className="flex flex-wrap items-center gap-x-3 gap-y-2 text-sm">
              <span className="font-medium">{name}</span>
              <span className="min-w-0 break-all font-mono text-muted text-xs">{key}</span>
              <span className="flex flex-wrap gap-2">
                <Button size="sm" aria-label={`Propose as a reader: ${name}`} onClick={() => void list(key)}>
                  Propose as a reader
                </Button>
                <Button
                  size="sm"
                  aria-label={`Vouch for a handover: ${name}`}
                  onClick={() => void ask(() => seats.vouch(key, "handover"))}
                >
                  Vouch for a handover
                </Button>
              </span>
            </li>
          ))}
        </ul>
        <Refusal title="Refused" cause={refusal} />
      </Section>
    </div>
  );
}
