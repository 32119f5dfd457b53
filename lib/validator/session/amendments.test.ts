import { expect, test } from "vitest";
import type { Result } from "@/lib/base/result";
import { defaultEvm, EVM_MAX_TX_BYTES } from "@/lib/protocol/chain/evmParams";
import { identityLine } from "@/lib/protocol/chain/identityLine";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { type AmendmentInput, changesOf, changeWords, readAmendment, readAssignments } from "./amendments";

const [A, B] = [hexId(1) as PublicKey, hexId(2) as PublicKey];
const { rules: _, ...evm } = defaultEvm();
const params = unboundedParams({ ...PRESETS.live, maxTxBytes: EVM_MAX_TX_BYTES, submitters: [A], evm });

function outcome(texts: readonly string[], keys: AmendmentInput = {}): string {
  const then = <T>(result: Result<T, string>, next: (value: T) => string) =>
    result.ok ? next(result.value) : result.error;
  return then(readAssignments(texts), (given) =>
    then(readAmendment({ params: given, ...keys }), (amendment) =>
      then(changesOf({ params, n: 4 }, amendment), (changes) => changes.map(changeWords).join("; ")),
    ),
  );
}

test.each<[string[], AmendmentInput, string]>([
  [["sealedMax=256", " roundMs = 3,000"], {}, "roundMs: 2000 -> 3000; sealedMax: 0 -> 256"],
  [["evm.faucet=False"], {}, "evm.faucet: true -> false"],
  [["submitters=any"], {}, "submitters: listed -> any"],
  [["roundMs=2000"], { revokeSubmitters: [B] }, ""],
  [[], { revokeSubmitters: [identityLine({ signingKey: A, vrfKey: B })] }, `submitter ${A}: listed -> not listed`],
  [[], { addReaders: [B] }, `readers: any -> listed; reader ${B}: not listed -> listed`],
])(
  "P40: the preview of an amendment with the parameters %j and the allowlist changes %j is %j",
  (texts, keys, shown) => {
    expect(outcome(texts, keys)).toBe(shown);
  },
);

test("P40: the preview of an amendment to evm.rules=2 also lists the parameter values that this version implies", () => {
  expect(outcome(["evm.rules=2"])).toMatch(
    /^evm.rules: 1 -> 2; evm.workPerSecond: none -> \d+;.*keyless: none -> true$/,
  );
});

test.each<[string[], object, string]>([
  [[], {}, "got no change"],
  [["roundMs"], {}, "want NAME=VALUE"],
  [["roundMs=300", "roundMs=400"], {}, "got roundMs twice"],
  [["roundMs=-1"], {}, "want a whole number"],
  [["roundMs=1"], {}, "want an integer from 250"],
  [["dedupWindow=2048"], {}, "want a parameter that can be amended"],
  [["evm.faucet=2"], {}, "want false or true"],
  [["readers=1"], {}, "want any or listed"],
  [["submitters=any"], { addSubmitters: [B] }, "want one of them"],
  [[], { addSubmitters: [B], revokeSubmitters: [B] }, "twice"],
  [[], { revokeReaders: [B] }, "has no list of readers"],
  [[], { addReaders: ["ada"] }, "want a public identity"],
  [[], { roundMs: 300 }, "got the field roundMs"],
])("P40: an amendment with the parameters %j and the options %j is refused with %j", (texts, keys, cause) => {
  expect(outcome(texts, keys)).toContain(cause);
});
