"use client";
/** The reason for a rule, below the sentence to which it applies. */
import { RuleLinks } from "@/components/navigation/ruleLinks";
import { reasonFor, type Topic } from "@/lib/trace/selectors/reasons";

export function describeWhy(topic: Topic, seats: number): string {
  const { text, rule } = reasonFor(topic, seats);
  return `${text} (${rule})`;
}

export const Why = ({ text }: { readonly text: string }) => (
  <p className="mt-1 text-muted text-xs tiled:cramped:hidden">
    <b className="mr-1 font-semibold text-ink">Why</b> <RuleLinks text={text} />
  </p>
);
