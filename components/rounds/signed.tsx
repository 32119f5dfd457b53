"use client";
/** What one validator has signed in one round. */
import { Fragment } from "react";
import { statementsOf } from "@/components/rounds/selectors/signed";
import type { Column } from "@/lib/page/selectors/roundsGrid";
import { useLiveView } from "@/lib/page/state/useTab";
import { Sign } from "./marks";

export function Signed({ column, seat }: { readonly column: Column; readonly seat: number }) {
  const statements = useLiveView((view) => statementsOf(view, column, seat));
  return (
    <ul className="flex flex-col gap-2 text-sm">
      {statements.map(({ mark, text, details }) => (
        <li key={mark} className="flex gap-2">
          <Sign mark={mark} className="mt-0.5 size-4" />
          <div className="min-w-0">
            {text}
            {details.length > 0 && (
              <dl className="mt-1 grid grid-cols-[auto_1fr] gap-x-2 text-muted text-xs">
                {details.map(([name, value]) => (
                  <Fragment key={name}>
                    <dt className="font-medium text-ink">{name}</dt>
                    <dd>{value}</dd>
                  </Fragment>
                ))}
              </dl>
            )}
          </div>
        </li>
      ))}
    </ul>
  );
}
