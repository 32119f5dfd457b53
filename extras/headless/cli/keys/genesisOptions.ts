/** The options of `roundtable genesis`, and the genesis that they describe. */

import { parseArgs } from "node:util";
import { type Allocated, readAllocFile } from "@/extras/ethereum/alloc/allocFile";
import { EVM_PARAMETERS, readFunding, withEvmFields } from "@/extras/headless/ethereum/evmOptions";
import { type GenesisFile, readParams } from "@/extras/headless/keys/genesisFile";
import { numberIn } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";
import { attemptParse } from "@/lib/cli/arguments";
import { helpText } from "@/lib/cli/help";
import { ALLOW_UNKNOWN, readNetwork } from "@/lib/cli/tableOptions";
import type { LinkIdentity } from "@/lib/protocol/chain/checkpoint";
import { supplyOf } from "@/lib/protocol/chain/evmAlloc";
import {
  defaultEvm,
  defaultRules,
  EVM_MAX_TX_BYTES,
  type EvmParams,
  PORTAL_VERSION,
  sortedEvm,
} from "@/lib/protocol/chain/evmParams";
import { type Genesis, UNBOUNDED_LOG_VERSION, validateGenesis } from "@/lib/protocol/chain/genesis";
import { validateDrift } from "@/lib/protocol/chain/harm";
import { parseIdentity, readSigningKey } from "@/lib/protocol/chain/identityLine";
import { tidyName, validateName } from "@/lib/protocol/chain/names";
import { EVM_DEDUP_WINDOW, type Params, PRESET_NAMES, PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import type { Validator } from "@/lib/protocol/chain/validatorSet";
import { defaultName, NO_CODE } from "@/lib/server/rooms/ownCode";

/** A freeze is permanent, so operators get a week to repair their table or its relayer. */
const L1_DEADLINE_SECONDS = 7 * 86_400;

export const USAGE = helpText("genesis", "FILE [options]", [
  ["FILE", "the genesis file to write; an existing file is never overwritten"],
  ["--validator <name=identity>", "a founder and its public identity; repeat for each seat, in seat order"],
  ["--submitter <identity>", "a key that may submit; repeatable; none for validators only, or any (the default)"],
  [
    "--reader <identity>",
    "a key that may read; repeatable; none for validators and submitters only, or any (the default)",
  ],
  ["--name <text>", "name of the table (default: Table and the room code)"],
  ["--preset <name>", `timing (${PRESET_NAMES.join(", ")}; default live)`],
  ["--param <name=value>", "sets a parameter, such as dedupWindow=65536 or sealedMax=256; repeatable"],
  ["--evm", "give the table an Ethereum chain with a faucet; --param then also takes evm.chainId and others"],
  ["--fund <address=ether>", "an account that the Ethereum chain funds at its start; repeatable (default: none)"],
  [
    "--alloc <file>",
    "accounts with code and storage for the chain's start, from geth's genesis file or dump, or anvil's state; at most 8 MiB",
  ],
  ["--no-faucet", "give the Ethereum chain no faucet, so that only the funded accounts have ether"],
  [
    "--l1-chain-id <id>",
    "settle on this Layer 1 through a committee bridge for test networks; all ether then comes from deposits",
  ],
  [
    "--l1-deadline <seconds>",
    `how long a deposit may stay unexecuted before the portal freezes for good (default ${L1_DEADLINE_SECONDS}, a week)`,
  ],
  [
    "--from <file>",
    "continue the Ethereum chain of this snapshot file; the old table's parameters and lists become the defaults",
  ],
  [
    "--network <id>",
    "with --from: network that the snapshot must belong to; the old table's link, or the part after its # (required)",
  ],
  [`--${ALLOW_UNKNOWN}`, "instead of --network: accept a snapshot of any network, even an attacker's"],
  [
    "--accept-loss",
    "with --from: accept that the new table lacks every transaction after the snapshot, even a final one (required)",
  ],
  ["--api", "open the table to programs through the web server's gateway"],
  ["--show", "check an existing FILE and print its summary, instead of writing it"],
  ["--json", "print the file's content as one line of JSON"],
]);

export interface CommandOptions {
  readonly path: string;
  /** Null with --show and --from. The room code is not derived yet. */
  readonly pinned: GenesisFile | null;
  /** The snapshot file, and the genesis that follows once the old table's parameters have been read from it. */
  readonly from?: {
    readonly path: string;
    readonly network: LinkIdentity | null;
    readonly acceptsLoss: boolean;
    pin(inherited: Params): Result<GenesisFile, string>;
  };
  readonly allocated?: Allocated | undefined;
  readonly json: boolean;
}

const OPTIONS = {
  validator: { type: "string", multiple: true },
  submitter: { type: "string", multiple: true },
  reader: { type: "string", multiple: true },
  from: { type: "string" },
  network: { type: "string" },
  [ALLOW_UNKNOWN]: { type: "boolean" },
  "accept-loss": { type: "boolean" },
  param: { type: "string", multiple: true },
  name: { type: "string" },
  preset: { type: "string" },
  evm: { type: "boolean" },
  fund: { type: "string", multiple: true },
  alloc: { type: "string" },
  "no-faucet": { type: "boolean" },
  "l1-chain-id": { type: "string" },
  "l1-deadline": { type: "string" },
  api: { type: "boolean" },
  show: { type: "boolean" },
  json: { type: "boolean" },
} as const;

export function readOptions(args: readonly string[]): Result<CommandOptions, string> {
  const parsed = attemptParse(() => parseArgs({ args: [...args], options: OPTIONS, allowPositionals: true }));
  if (!parsed.ok) return parsed;
  const { positionals } = parsed.value;
  const { show = false, json = false, ...values } = parsed.value.values;
  const [path] = positionals;
  if (path === undefined || positionals.length > 1) return err(`got ${positionals.length} files, want one`);
  const [extra] = Object.keys(values);
  if (show) return extra === undefined ? ok({ path, pinned: null, json }) : err(`got --${extra} with --show`);
  const validators = readEach(values.validator ?? [], readValidator);
  if (!validators.ok) return validators;
  if (validators.value.length === 0) return err("missing required option --validator");
  const pin = (inherited: Params) => pinnedOf(values, validators.value, undefined, inherited);
  if (values.from === undefined) {
    const stray = ["network", ALLOW_UNKNOWN, "accept-loss"].find((name) => name in values);
    if (stray !== undefined) return err(`got --${stray}, want it only with --from`);
    const allocated = values.alloc === undefined ? ok(undefined) : readAllocFile(values.alloc);
    if (!allocated.ok) return allocated;
    const pinned = pinnedOf(values, validators.value, allocated.value);
    return pinned.ok ? ok({ path, pinned: pinned.value, allocated: allocated.value, json }) : pinned;
  }
  if (
    values.fund !== undefined ||
    values.alloc !== undefined ||
    values.param?.some((it) => /^\s*evm\.chainId/.test(it))
  )
    return err("got --fund, --alloc or evm.chainId with --from, which keeps the chain's accounts and its ID");
  const network = readNetwork(values.network, values[ALLOW_UNKNOWN]);
  if (!network.ok) return network;
  const from = { path: values.from, network: network.value, acceptsLoss: values["accept-loss"] === true, pin };
  return ok({ path, pinned: null, from, json });
}

function pinnedOf(
  values: Values,
  validators: readonly Validator[],
  allocated: Allocated | undefined,
  inherited?: Params,
): Result<GenesisFile, string> {
  const params = paramsOf(values, allocated, inherited);
  if (!params.ok) return params;
  const genesis: Genesis = {
    version: UNBOUNDED_LOG_VERSION,
    roomCode: NO_CODE,
    name: tidyName(values.name ?? "") || defaultName(NO_CODE),
    params: params.value,
    genesisTimeMs: Date.now(),
    validators,
  };
  const error = validateGenesis(genesis) ?? validateDrift(genesis.params);
  if (error !== undefined)
    return err(inherited ? `${error}; with --from, the old table's parameters are the defaults` : error);
  return ok({ genesis, api: values.api ?? false, alloc: allocated?.alloc });
}

function readValidator(text: string): Result<Validator, string> {
  // A name may contain "=", and an identity cannot.
  const at = text.lastIndexOf("=");
  if (at < 0) return err(`got --validator ${text.slice(0, 20)}, want NAME=IDENTITY`);
  const name = tidyName(text.slice(0, at));
  const error = validateName(name);
  if (error !== undefined) return err(`--validator: ${error}`);
  const identity = parseIdentity(text.slice(at + 1));
  return identity.ok ? ok({ ...identity.value, name }) : err(`--validator ${name}: ${identity.error}`);
}

type Values = ReturnType<typeof parseArgs<{ options: typeof OPTIONS }>>["values"];
type Parameter = readonly [name: string, value: number | string];

function paramsOf(values: Values, allocated: Allocated | undefined, inherited?: Params): Result<Params, string> {
  const { preset = "live", param: given = [] } = values;
  const base = Object.entries(PRESETS).find(([name]) => name === preset)?.[1];
  if (base === undefined) return err(`got --preset ${preset}, want one of ${PRESET_NAMES.join(", ")}`);
  const { roundMs, clearingMs, idleMs } = inherited && values.preset === undefined ? inherited : base;
  const { maxLogSize: _fixed, submitters, readers, ...defaults } = inherited ?? unboundedParams(base);
  const entries = readEach(given, readParameter);
  if (!entries.ok) return entries;
  const lists = [readKeys("submitter", values, submitters), readKeys("reader", values, readers)] as const;
  if (!lists[0].ok) return lists[0];
  if (!lists[1].ok) return lists[1];
  const isOfEvm = ([name]: Parameter) => name.startsWith("evm.");
  const chain = chainOf(values, entries.value.filter(isOfEvm), allocated, inherited?.evm);
  if (!chain.ok) return chain;
  return readParams({
    ...{ ...defaults, roundMs, clearingMs, idleMs },
    ...chain.value,
    ...Object.fromEntries(entries.value.filter((entry) => !isOfEvm(entry))),
    ...(lists[0].value && { submitters: lists[0].value }),
    ...(lists[1].value && { readers: lists[1].value }),
  });
}

/** Undefined if the table has no such list. */
function readKeys(
  option: "submitter" | "reader",
  values: Values,
  inherited: Params["readers"],
): Result<Params["readers"], string> {
  const given = values[option];
  if (given === undefined) return ok(inherited);
  if (given.join() === "any") return ok(undefined);
  const keys = readEach(given.join() === "none" ? [] : given, readSigningKey);
  return keys.ok ? keys : err(`--${option}: ${keys.error}`);
}

/** The parameters that the Ethereum chain adds or replaces. `readParams` checks their types. */
function chainOf(
  values: Values,
  given: readonly Parameter[],
  allocated: Allocated | undefined,
  inherited: EvmParams | undefined,
): Result<object, string> {
  const { evm = false, fund = [], "l1-chain-id": l1ChainId, "l1-deadline": deadline } = values;
  const noFaucet = values["no-faucet"] === true || l1ChainId !== undefined;
  if (deadline !== undefined && l1ChainId === undefined) return err("--l1-deadline needs --l1-chain-id");
  if (inherited?.l1 !== undefined)
    return err("got --from with a chain that settles on a Layer 1, whose portal accepts no other table");
  if (l1ChainId !== undefined && (inherited !== undefined || fund.length > 0 || allocated !== undefined))
    return err(
      "got --fund, --alloc or --from with --l1-chain-id, want none, because all ether must come from deposits",
    );
  if (!evm && inherited === undefined)
    return fund.length > 0 || allocated !== undefined || noFaucet || given.length > 0
      ? err("--fund, --alloc, --no-faucet, --l1-chain-id and the parameters evm.* need --evm")
      : ok({});
  const unknown = given.find(([name]) => !EVM_PARAMETERS.includes(name));
  if (unknown !== undefined)
    return err(`got the unknown parameter ${unknown[0].slice(0, 40)}, want ${EVM_PARAMETERS.join(", ")}`);
  if (inherited !== undefined) {
    const faucet = inherited.faucet && !noFaucet;
    return ok({ evm: withEvmFields({ ...inherited, faucet }, given) });
  }
  if (noFaucet && l1ChainId === undefined && fund.length === 0 && supplyOf(allocated?.alloc ?? []) === 0n)
    return err("got --no-faucet without --fund, so no account would have ether");
  const accounts = readEach(fund, readFunding);
  if (!accounts.ok) return accounts;
  const twice = accounts.value.find((funded) =>
    allocated?.alloc.some(({ address }) => `0x${address}` === funded.address),
  );
  if (twice !== undefined) return err(`got ${twice.address} in --fund and in --alloc, want it in one of them`);
  const rules = { ...defaultRules(), keyless: !noFaucet, ...(allocated && { alloc: allocated.hashes }) };
  const chosen = sortedEvm({ ...defaultEvm(), faucet: !noFaucet, accounts: accounts.value, rules });
  const l1 = l1ChainId === undefined ? ok({}) : readL1(l1ChainId, deadline ?? String(L1_DEADLINE_SECONDS));
  if (!l1.ok) return l1;
  const chain = withEvmFields({ ...chosen, ...l1.value }, given);
  return ok({ maxTxBytes: EVM_MAX_TX_BYTES, dedupWindow: EVM_DEDUP_WINDOW, evm: chain });
}

function readL1(chain: string, deadline: string): Result<Pick<EvmParams, "l1">, string> {
  const [chainId, deadlineSeconds] = [numberIn(chain), numberIn(deadline)];
  if (typeof chainId !== "number")
    return err(`got --l1-chain-id ${chain.slice(0, 20)}, want a number such as 11155111`);
  if (typeof deadlineSeconds !== "number")
    return err(`got --l1-deadline ${deadline.slice(0, 20)}, want a number of seconds`);
  return ok({ l1: { chainId, deadlineSeconds, portal: PORTAL_VERSION } });
}

function readParameter(text: string): Result<Parameter, string> {
  const [, name, value] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (name === undefined || value === undefined) return err(`got --param ${text}, want NAME=VALUE`);
  return ok([name.trim(), numberIn(value) ?? value]);
}

function readEach<T>(texts: readonly string[], read: (text: string) => Result<T, string>): Result<T[], string> {
  const values: T[] = [];
  for (const text of texts) {
    const value = read(text);
    if (!value.ok) return value;
    values.push(value.value);
  }
  return ok(values);
}
