/** P40: the values that an amendment can set, and how two versions of the parameters differ. */
import { AMENDABLE, type Amendable, KEY_LISTS, SWITCHES } from "@/lib/protocol/chain/amendment";
import type { Params } from "@/lib/protocol/chain/params";

/** One parameter, or one key of a list, whose `name` is then `submitter <key>` or `reader <key>`. */
export interface ParamChange {
  readonly name: string;
  readonly before: string;
  readonly after: string;
}

export function changesBetween(before: Params, after: Params): readonly ParamChange[] {
  const [old, next] = [amendableValues(before), amendableValues(after)];
  const values = AMENDABLE.map((name) => ({ name, before: old[name] ?? "none", after: next[name] ?? "none" }));
  const keys = KEY_LISTS.flatMap((list) =>
    [...new Set(after[list] && [...(before[list] ?? []), ...after[list]])].map((key) => {
      const state = (params: Params) => (params[list]?.includes(key) ? "listed" : "not listed");
      return { name: `${list.slice(0, -1)} ${key}`, before: state(before), after: state(after) };
    }),
  );
  return [...values, ...keys].filter((change) => change.before !== change.after);
}

/** The present value of each parameter that can be amended, as an operator would type it. */
export function amendableValues({ evm, ...params }: Params): Partial<Record<Amendable, string>> {
  const ofChain = evm && { ...evm, ...evm.rules, rules: evm.rules === undefined ? 1 : 2 };
  const all = new Map<string, unknown>([
    ...Object.entries({ ...params, sealedMax: params.sealedMax ?? 0 }),
    ...KEY_LISTS.map((list) => [list, params[list] === undefined ? "any" : "listed"] as const),
    ...Object.entries(ofChain ?? {}).map(([name, value]) => [`evm.${name}`, value] as const),
  ]);
  return Object.fromEntries(AMENDABLE.filter((name) => all.has(name)).map((name) => [name, String(all.get(name))]));
}

/** The words for the values 0 and 1 of a parameter; null if the parameter is a number. */
export function choicesOf(name: string): readonly string[] | null {
  if (KEY_LISTS.some((list) => list === name)) return ["any", "listed"];
  return SWITCHES.some((each) => each === name) ? ["false", "true"] : null;
}
