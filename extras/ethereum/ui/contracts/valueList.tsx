/** The named values of a result or an event. */

import type { Shown } from "@/extras/ethereum/page/contracts/codec";
import { ShownValue } from "@/extras/ethereum/ui/explorer/decoded";

export const ValueList = ({ values }: { readonly values: readonly Shown[] }) =>
  values.length > 0 && (
    <dl className="grid grid-cols-[fit-content(40%)_minmax(0,1fr)] items-baseline gap-x-3 gap-y-1">
      {[...values.entries()].map(([position, value]) => (
        <div key={position} className="contents">
          <dt className="wrap-anywhere text-muted">{value.label}</dt>
          <dd>
            <ShownValue value={value} />
          </dd>
        </div>
      ))}
    </dl>
  );
