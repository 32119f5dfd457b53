import { expect, test } from "vitest";
import type { Result } from "@/lib/base/result";
import { defaultEvm, EVM_MAX_TX_BYTES } from "@/lib/protocol/chain/evmParams";
import { identityLine } from "@/lib/protocol/chain/identityLine";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { type AmendmentInput, changesOf, describeChange, readAmendment, readAssignments } from "./amendments";

const [A, B] = [hexId(1) as PublicKey, hexId(2) as PublicKey];
const { rules: _, ...evm } = defaultEvm();
const params = unboundedParams({ ...PRESETS.live, maxTxBytes: EVM_MAX_TX_BYTES, submitters: [A], evm });

function outcome(texts: readonly string[], keys: AmendmentInput = {}): string {
  const then = <T>(result: Result<T, string>, next: (value: T) => string) =>
    result.ok ? next(result.value) : result.error;
  return then(readAssignments(texts), (given) =>
    then(readAmendment({ params: given, ...keys }), (amendment) =>
      then(changesOf({ params, n: 4 }, amendment), (changes) => changes.map(describeChange).join("; ")),
    ),
  );
}

test.each<[string, string[], AmendmentInput, string]>([
  [
    "the old and new values of two changed parameters",
    ["sealedMax=256", " roundMs = 3,000"],
    {},
    "roundMs: 2000 -> 3000; sealedMax: 0 -> 256",
  ],
  ["that the faucet is turned off", ["evm.faucet=False"], {}, "evm.faucet: true -> false"],
  ["that the submitter allowlist is lifted", ["submitters=any"], {}, "submitters: listed -> any"],
  ["nothing if no value changes", ["roundMs=2000"], { revokeSubmitters: [B] }, ""],
  [
    "a key that is removed from the submitter allowlist",
    [],
    { revokeSubmitters: [identityLine({ signingKey: A, vrfKey: B })] },
    `submitter ${A}: listed -> not listed`,
  ],
  [
    "that adding the first reader restricts reading to an allowlist",
    [],
    { addReaders: [B] },
    `readers: any -> listed; reader ${B}: not listed -> listed`,
  ],
])("P40: the preview of an amendment shows %s", (_, texts, keys, shown) => {
  expect(outcome(texts, keys)).toBe(shown);
});

test("P40: the preview of an amendment to evm.rules=2 also lists the parameter values that this version implies", () => {
  expect(outcome(["evm.rules=2"])).toMatch(
    /^evm.rules: 1 -> 2; evm.workPerSecond: none -> \d+;.*keyless: none -> true$/,
  );
});

test.each<[string, string[], object, string]>([
  ["is empty", [], {}, "got no change"],
  ["names a parameter without a value", ["roundMs"], {}, "want NAME=VALUE"],
  ["sets a parameter twice", ["roundMs=300", "roundMs=400"], {}, "got roundMs twice"],
  ["sets a negative value", ["roundMs=-1"], {}, "want a whole number"],
  ["sets a value below the minimum", ["roundMs=1"], {}, "want an integer from 250"],
  ["sets a parameter that cannot be amended", ["dedupWindow=2048"], {}, "want a parameter that can be amended"],
  ["sets a boolean parameter to 2", ["evm.faucet=2"], {}, "want false or true"],
  ["sets `readers` to a number", ["readers=1"], {}, "want any or listed"],
  ["both lifts and extends the submitter allowlist", ["submitters=any"], { addSubmitters: [B] }, "want one of them"],
  ["adds and revokes the same key", [], { addSubmitters: [B], revokeSubmitters: [B] }, "twice"],
  ["revokes a reader on a table without a reader allowlist", [], { revokeReaders: [B] }, "has no list of readers"],
  ["names a reader by something other than a public key", [], { addReaders: ["ada"] }, "want a public identity"],
  ["has an unknown top-level field", [], { roundMs: 300 }, "got the field roundMs"],
])("P40: an amendment is refused if it %s", (_, texts, keys, cause) => {
  expect(outcome(texts, keys)).toContain(cause);
});
