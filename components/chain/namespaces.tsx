"use client";
import { namespacesOf } from "@/components/chain/selectors/namespaces";
/** How many transactions of a block are in which namespace. */
import { Section } from "@/components/inspect/rows";
import { countOf } from "@/lib/base/format";
import { isAnswersNamespace, sealingAt } from "@/lib/page/selectors/envelopeText";
import { useLiveView } from "@/lib/page/state/useTab";
import type { BlockDetail } from "@/lib/protocol/chain/proof";

/** Namespaces that are listed; the rest is counted. */
const LISTED_MAX = 12;

export function Namespaces({ detail: { header, body, txIds } }: { readonly detail: BlockDetail }) {
  const params = useLiveView((view) => sealingAt(view, header.height));
  if (body === null || body.length === 0) return null;
  const shares = namespacesOf(body);
  const rest = shares.length - LISTED_MAX;
  return (
    <Section title={countOf(shares.length, "namespace")}>
      <ul className="flex flex-col gap-1 text-sm">
        {shares.slice(0, LISTED_MAX).map(({ namespace, count, bytes }) => (
          <li key={namespace} className="flex min-h-7 items-center gap-3">
            <span className="w-28 shrink-0 font-mono">{namespace}</span>
            <span aria-hidden className="hidden h-2 w-32 shrink-0 rounded-sm bg-hover sm:block">
              <span
                className="keep-colors block h-full rounded-sm bg-propose"
                style={{ width: `${(100 * count) / txIds.length}%` }}
              />
            </span>
            <span className="text-muted">{`${countOf(count, "transaction")}, ${countOf(bytes, "byte")}${isAnswersNamespace(params, namespace) ? " (the validators' shares)" : ""}`}</span>
          </li>
        ))}
      </ul>
      {rest > 0 && <p className="text-muted text-sm">{`and ${rest} more`}</p>}
    </Section>
  );
}
