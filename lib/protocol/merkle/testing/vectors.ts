/**
 * Test support: checks the inclusion vectors of transparency-dev/merkle, and returns the results instead of asserting
 * them, so that Node and a browser can run the same checks. The caller reads the files.
 */
import { fromBase64 } from "@/lib/base/base64";
import { verifyInclusion } from "@/lib/protocol/merkle/verify";

/**
 * The fields of a vector that the checks use. The index and the size are parsed as strings, because a uint64 may not
 * fit a JavaScript number.
 */
interface InclusionVector {
  readonly leafIdx: string;
  readonly treeSize: string;
  readonly root: string;
  readonly leafHash: string;
  readonly proof: readonly string[] | null;
  readonly wantErr: boolean;
}

/**
 * Whether one vector's proof is accepted, and whether it should be. A proof for a size above `LOG_SIZE_MAX` is refused.
 */
export function inclusionVerdict(name: string, json: string) {
  const quoted = json.replace(/"(leafIdx|treeSize)":\s*(\d+)/g, '"$1": "$2"');
  const vector = JSON.parse(quoted) as InclusionVector;
  const verified = verifyInclusion(
    fromBase64(vector.leafHash),
    Number(BigInt(vector.leafIdx)),
    Number(BigInt(vector.treeSize)),
    (vector.proof ?? []).map(fromBase64),
    fromBase64(vector.root),
  );
  return { name, got: verified.ok ? "accepted" : "refused", want: vector.wantErr ? "refused" : "accepted" };
}
