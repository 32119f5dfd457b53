/** P40: reads an amendment as an operator types it, and describes it as old and new values. The page and the commands share both. */
import { numberIn } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";
import {
  AMENDABLE,
  type Amendable,
  type Amendment,
  amendedParams,
  KEY_LISTS,
  type KeyList,
  NO_CHANGE,
  sortedAmendment,
  validateAmendmentForm,
} from "@/lib/protocol/chain/amendment";
import { readSigningKey } from "@/lib/protocol/chain/identityLine";
import { changesBetween, choicesOf, type ParamChange } from "./paramChanges";
import type { TableView } from "./trace";

/** The argument of `seats.amend`. A key is a public identity or a signing key. */
export interface AmendmentInput {
  /** New values by name, such as `{ "evm.gasLimit": 60_000_000, "evm.faucet": false, submitters: "any" }`. */
  readonly params?: Readonly<Record<string, number | boolean | string>> | undefined;
  /** Keys that may submit from then on. If every peer could submit before, only listed keys can afterwards. */
  readonly addSubmitters?: readonly string[] | undefined;
  /** Keys that may no longer submit. */
  readonly revokeSubmitters?: readonly string[] | undefined;
  /** Keys that may read from then on. If every peer could read before, only listed keys can afterwards. */
  readonly addReaders?: readonly string[] | undefined;
  /** Keys that may no longer read. */
  readonly revokeReaders?: readonly string[] | undefined;
}

const KEY_FIELDS = {
  addSubmitters: { list: "submitters", isListed: true },
  revokeSubmitters: { list: "submitters", isListed: false },
  addReaders: { list: "readers", isListed: true },
  revokeReaders: { list: "readers", isListed: false },
} as const;
type KeyField = keyof typeof KEY_FIELDS;

/** Checks the form only, because the input may come from a script. {@link changesOf} checks the result against a table. */
export function readAmendment(input: AmendmentInput): Result<Amendment, string> {
  const fields = ["params", ...Object.keys(KEY_FIELDS)];
  const unknown = Object.keys(input ?? {}).find((field) => !fields.includes(field));
  if (unknown !== undefined) return err(`got the field ${unknown.slice(0, 40)}, want ${fields.join(", ")}`);
  const values: Amendment["values"][number][] = [];
  for (const [given, text] of Object.entries(input?.params ?? {})) {
    const name = AMENDABLE.find((known) => known === given);
    if (name === undefined)
      return err(`got ${given.slice(0, 40)}, want a parameter that can be amended: ${AMENDABLE.join(", ")}`);
    const value = readValue(name, String(text));
    if (!value.ok) return value;
    values.push({ name, value: value.value });
  }
  const keys: Amendment["keys"][number][] = [];
  for (const field of Object.keys(KEY_FIELDS) as KeyField[])
    for (const text of [input?.[field] ?? []].flat()) {
      const key = readSigningKey(String(text));
      if (!key.ok) return key;
      keys.push({ ...KEY_FIELDS[field], key: key.value });
    }
  if (values.length + keys.length === 0) return err("got no change, want a parameter or a key");
  const opened = keys.find(({ list }) => values.some(({ name, value }) => name === list && value === 0));
  if (opened !== undefined) return err(`got ${opened.list}=any and a key of that list, want one of them`);
  const amendment = sortedAmendment({ values, keys });
  const error = validateAmendmentForm(amendment);
  return error === undefined ? ok(amendment) : err(error);
}

const isList = (name: string): name is KeyList => KEY_LISTS.some((list) => list === name);

function readValue(name: Amendable, text: string): Result<number, string> {
  const words = choicesOf(name);
  const word = text.trim().toLowerCase();
  const value = words?.includes(word) ? words.indexOf(word) : isList(name) ? null : numberIn(text);
  return value === null || (words !== null && value > 1)
    ? err(`got ${name}=${text.slice(0, 40)}, want ${words?.join(" or ") ?? "a whole number"}`)
    : ok(value);
}

/** Reads texts of the form `name=value` into the `params` of an {@link AmendmentInput}. */
export function readAssignments(texts: readonly string[]): Result<Record<string, string>, string> {
  const params = new Map<string, string>();
  for (const text of texts) {
    const [, name, value] = /^\s*([^=]*[^=\s])\s*=(.+)$/.exec(text) ?? [];
    if (name === undefined || value === undefined) return err(`got ${text.slice(0, 40)}, want NAME=VALUE`);
    if (params.has(name)) return err(`got ${name.slice(0, 40)} twice, want it once`);
    params.set(name, value);
  }
  return ok(Object.fromEntries(params));
}

/**
 * All that the amendment changes, with the values that it implies. Empty if the table has these values already.
 * @param isReplacing it ends an earlier request, so revoking a key makes sense even without a list
 */
export function changesOf(
  { params, n }: Pick<TableView, "params" | "n">,
  amendment: Amendment,
  isReplacing = false,
): Result<readonly ParamChange[], string> {
  const after = amendedParams(params, n, amendment);
  if (!after.ok && after.error !== NO_CHANGE) return after;
  const result = after.ok ? after.value : params;
  const vain = amendment.keys.find(({ list }) => result[list] === undefined);
  return vain === undefined || (isReplacing && !after.ok)
    ? ok(changesBetween(params, result))
    : err(`got a key to revoke, but the table has no list of ${vain.list}: add the keys that stay instead`);
}

export const describeChange = ({ name, before, after }: ParamChange): string => `${name}: ${before} -> ${after}`;
