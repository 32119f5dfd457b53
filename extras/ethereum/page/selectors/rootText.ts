/** The comparison of this tab's state root with those of the other tabs, in words. */
import { countOf } from "@/lib/base/format";

export interface RootSummary {
  readonly verdict: "alone" | "comparing" | "equal" | "different";
  readonly text: string;
}

export function rootSummary(peers: readonly { readonly verdict: "equal" | "different" | "ahead" }[]): RootSummary {
  const count = (wanted: string) => peers.filter(({ verdict }) => verdict === wanted).length;
  const [equal, different] = [count("equal"), count("different")];
  if (different > 0)
    return { verdict: "different", text: `state root differs from ${countOf(different, "other tab")}` };
  if (equal > 0) return { verdict: "equal", text: `same state root as ${countOf(equal, "other tab")}` };
  return peers.length > 0
    ? { verdict: "comparing", text: "other tabs are ahead" }
    : { verdict: "alone", text: "no other tab to compare with" };
}
