/** Refuses the join of a node that is too old, which would otherwise retry forever or fail with a misleading error. */
import { isTooOld, OLDEST_PEER } from "@/lib/base/version";
import { GENESIS_HEADER, RELEASE_HEADER } from "@/lib/network/signaling/presence";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";

/** A join that names no release passes, because the last release names none. */
export function validateOldRelease(headers: Pick<Headers, "get">): Refusal | undefined {
  const release = headers.get(RELEASE_HEADER) ?? "";
  if (headers.get(GENESIS_HEADER) && !isTooOld(release)) return undefined;
  const got = isTooOld(release) ? `release ${release}` : `a join without the header ${GENESIS_HEADER}`;
  return refuse("wrong-version", `got ${got}, want release ${OLDEST_PEER} or later; upgrade Roundtable`);
}
