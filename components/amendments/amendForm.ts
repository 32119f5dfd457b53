/** P40: the form for an amendment, and what it would change. The validator checks the amendment again. */

import { err, ok, type Result } from "@/lib/base/result";
import { PARAM_TEXTS } from "@/lib/page/state/joining/tableForm";
import { AMENDABLE, type Amendable, type Amendment, type KeyList } from "@/lib/protocol/chain/amendment";
import { type Params, PRESETS, type Preset, SEALED_SEATS_MIN } from "@/lib/protocol/chain/params";
import { changesOf, readAmendment } from "@/lib/trace/amendments";
import { amendableValues, choicesOf, type ParamChange } from "@/lib/trace/paramChanges";
import type { TableView } from "@/lib/trace/trace";

export interface AmendForm {
  /** As they were typed. */
  readonly values: Readonly<Partial<Record<Amendable, string>>>;
  /** The keys to add, one on each line. */
  readonly added: Readonly<Record<KeyList, string>>;
  readonly revoked: Readonly<Record<KeyList, readonly string[]>>;
}

export const EMPTY_FORM: AmendForm = {
  values: {},
  added: { readers: "", submitters: "" },
  revoked: { readers: [], submitters: [] },
};

export interface ParamRow {
  readonly name: Amendable;
  readonly value: string;
  readonly text: string;
  /** The list of keys that the parameter turns on, if any. */
  readonly list: KeyList | null;
  /** Null for a number. */
  readonly choices: readonly string[] | null;
}

const TEXTS: Readonly<Partial<Record<string, string>>> = {
  ...Object.fromEntries(PARAM_TEXTS.map(({ name, text }) => [name, text])),
  maxTxBytes: "Maximum encoded size of one transaction. It can only be raised.",
  sealedMax: `Maximum number of sealed transactions in a block. Needs ${SEALED_SEATS_MIN} seats. Once sealing is on, it stays on.`,
  awayMs: "Silence after which a vouched newcomer takes a validator's seat. 0 means never.",
  readers: "Who may read, besides the validators and the listed submitters.",
  submitters: "Who may submit, besides the validators.",
  "evm.gasLimit": "Gas limit of an Ethereum block.",
  "evm.faucet": "Whether the faucet gives out ether.",
  "evm.rules": "Version of the Ethereum chain's rules. Version 2 adds signed states.",
  "evm.workPerSecond": "Execution budget of the Ethereum chain for each second.",
  "evm.idleSeconds": "Time without an Ethereum block after which an empty one follows. 0 means never.",
  "evm.keyless": "Whether transactions without a chain ID are executed.",
};

/** The parameters of this table that can be amended. */
export function paramRows(params: Params): readonly ParamRow[] {
  const values = amendableValues(params);
  return AMENDABLE.flatMap((name) => {
    const value = values[name];
    const list = name === "readers" || name === "submitters" ? name : null;
    return value === undefined ? [] : [{ name, value, text: TEXTS[name] ?? "", list, choices: choicesOf(name) }];
  });
}

export interface Draft {
  readonly amendment: Amendment;
  readonly changes: readonly ParamChange[];
}

/** Null while the form changes nothing. Unchanged values are left out, so that the same change has the same ID everywhere. */
export function draftOf(table: TableView, { values, added, revoked }: AmendForm): Result<Draft, string> | null {
  const present: Partial<Record<string, string>> = amendableValues(table.params);
  const params = Object.fromEntries(Object.entries(values).filter(([name, text]) => text.trim() !== present[name]));
  const linesOf = (text: string) => text.split("\n").flatMap((line) => (line.trim() === "" ? [] : [line.trim()]));
  const keys = {
    addReaders: linesOf(added.readers),
    addSubmitters: linesOf(added.submitters),
    revokeReaders: revoked.readers,
    revokeSubmitters: revoked.submitters,
  };
  if (Object.keys(params).length + Object.values(keys).flat().length === 0) return null;
  const amendment = readAmendment({ params, ...keys });
  if (!amendment.ok) return err(amendment.error);
  const changes = changesOf(table, amendment.value);
  if (!changes.ok) return err(changes.error);
  return changes.value.length === 0 ? null : ok({ amendment: amendment.value, changes: changes.value });
}

const PACE = ["roundMs", "clearingMs", "idleMs"] as const;

export const withPace = (form: AmendForm, preset: Preset): AmendForm => ({
  ...form,
  values: { ...form.values, ...Object.fromEntries(PACE.map((name) => [name, String(PRESETS[preset][name])])) },
});

/** Whether the table would have the timing of this preset after the amendment. */
export const hasPace = (params: Params, { values }: AmendForm, preset: Preset): boolean =>
  PACE.every((name) => (values[name]?.trim() ?? String(params[name])) === String(PRESETS[preset][name]));
