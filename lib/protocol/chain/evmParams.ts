/**
 * The parameter `evm` of a genesis (P1). Consensus does not interpret it; extras/ethereum uses it to derive an Ethereum
 * chain.
 */
import { flag, hexOf, listUpTo, mapped, type Part, struct, u8, u32, u64 } from "./codec";

export interface EvmParams {
  /** The namespace whose payloads are Ethereum transactions. */
  readonly namespace: number;
  readonly fork: "osaka";
  /** The gas limit of one EVM block. */
  readonly gasLimit: number;
  /**
   * With 1, the chain makes at most one EVM block a second, and each block has a later timestamp than its parent. With
   * 0, it makes an EVM block whenever there are transactions.
   */
  readonly blockSeconds: 0 | 1;
  /** Whether every address can ask for ether (E9). */
  readonly faucet: boolean;
  /** The funded accounts, in ascending order of their addresses. */
  readonly accounts: readonly FundedAccount[];
  /**
   * Selects the version of the rules by which nodes derive the Ethereum chain from the table's blocks. If present,
   * nodes use version 2 (the "second rules") with these settings. If absent, they use version 1.
   */
  readonly rules?: EvmRules | undefined;
  /** If present, this chain continues from the state of another table's Ethereum chain (E21). */
  readonly carriedFrom?: CarriedFrom | undefined;
  /**
   * If present, the Ethereum chain is a Layer 2, with a bridge to this Layer 1. The bridge trusts the signatures of a
   * committee, and is meant only for test networks.
   */
  readonly l1?: L1Params | undefined;
}

export interface L1Params {
  readonly chainId: number;
  /**
   * The time that this chain has to execute a deposit from Layer 1. If the chain misses the deadline, any account
   * can permanently freeze the portal (the bridge contract on Layer 1).
   */
  readonly deadlineSeconds: number;
  /** The version of the portal, the bridge contract on Layer 1 (B5). Absent for version 1. */
  readonly portal?: 2 | undefined;
}

/** The version of the portal (the bridge contract on Layer 1) that new tables get. */
export const PORTAL_VERSION = 2;

/** Smallest and largest accepted values, both inclusive. */
export const L1_RANGES = { chainId: [2, Number.MAX_SAFE_INTEGER], deadlineSeconds: [10, 30 * 86_400] } as const;

/**
 * Identifies the Ethereum state that a new table takes over from an old table (E21). All hashes are 64 hexadecimal
 * digits without `0x`.
 */
export interface CarriedFrom {
  /** The old table's network ID. `height` and `logRoot` identify the old table's last block that the state includes. */
  readonly networkId: string;
  readonly height: number;
  readonly logRoot: string;
  /**
   * The number of the old chain's Ethereum block at which the state was taken. Together with the three hashes below, it
   * identifies the new table's initial Ethereum state.
   */
  readonly blockNumber: number;
  readonly blockHash: string;
  readonly stateRoot: string;
  readonly remainderHash: string;
}

export interface EvmRules {
  /** The chain ID. If it is 0, the chain ID is derived from the network ID (E1). */
  readonly chainId: number;
  /**
   * The chain's execution budget per second (E11). The unit, called "work", measures CPU time: one unit is about the
   * time that the slowest ordinary contract code needs to spend one gas.
   */
  readonly workPerSecond: number;
  /**
   * The chain produces an empty block after this many seconds without a block (E12). 0 turns this off. Even with 0, the
   * chain produces empty blocks while the base fee is above 1 gwei.
   */
  readonly idleSeconds: number;
  /** Whether transactions without a chain ID are executed. Such a transaction can be replayed on every chain. */
  readonly keyless: boolean;
  /** Whether any submitter may create blocks on demand and change the chain's time (E14). Only a devnet sets it. */
  readonly development: boolean;
  /**
   * The hashes of the pieces of extra initial state (E15); never an empty list. The extra state holds accounts with
   * code and storage. It is too large for the genesis, so its pieces are submitted as transactions (evmAlloc.ts).
   */
  readonly alloc?: readonly string[] | undefined;
}

export const ALLOC_PIECES_MAX = 64;
export const ALLOC_PIECE_BYTES = 128 * 1024;

/** The default `evm.rules` of a new table. At this `workPerSecond`, execution takes less than half of one CPU. */
export const defaultRules = (): EvmRules => ({
  chainId: 0,
  workPerSecond: 25_000_000,
  idleSeconds: 10,
  keyless: true,
  development: false,
});

/**
 * Smallest and largest accepted values, both inclusive. The chain ID is limited because indexers store it in a signed
 * 32-bit column.
 */
export const EVM_RULES_RANGES = {
  chainId: [0, 2 ** 31 - 1],
  workPerSecond: [10_000_000, 4_000_000_000],
  idleSeconds: [0, 86_400],
} as const;

export interface FundedAccount {
  /** The account's address: `0x` and 40 lower-case hexadecimal digits. */
  readonly address: `0x${string}`;
  /** The initial balance in wei, as a decimal number. */
  readonly balance: string;
}

/** The default `evm` parameter of a new table. Such a table also needs `maxTxBytes` set to `EVM_MAX_TX_BYTES`. */
export const defaultEvm = (): EvmParams => ({
  // "evm" in ASCII. Namespace 0 is left for plain transactions, such as those submitted from the web page or with curl.
  namespace: 0x65_76_6d,
  fork: "osaka",
  gasLimit: 30_000_000,
  blockSeconds: 0,
  faucet: true,
  accounts: [],
  rules: defaultRules(),
});

/**
 * The `maxTxBytes` of a table with an Ethereum chain. geth accepts transactions of 128 KiB, and the table's encoding
 * adds a few bytes to each.
 */
export const EVM_MAX_TX_BYTES = 129 * 1024;

/**
 * Smallest and largest accepted `gasLimit`, both inclusive. The maximum bounds memory use: a block can load 24 KiB of
 * contract code for every 2,600 gas, and all loaded code must fit into the engine's 4 GiB of WebAssembly memory.
 */
const GAS_LIMIT_RANGE = [1_000_000, 100_000_000] as const;
/** The highest allowed `evm.namespace`. The namespace above it is reserved for changes of the validator set (P29). */
const NAMESPACE_MAX = 0xffff_fffe;
export const EVM_ACCOUNTS_MAX = 128;
/**
 * A funded account's balance is encoded in this many bytes. The sum of all balances therefore stays far below 2²⁵⁶, so
 * no transfer can overflow.
 */
const BALANCE_BYTES = 16;

export const isEvmAddress = (value: unknown): value is FundedAccount["address"] =>
  typeof value === "string" && /^0x[0-9a-f]{40}$/.test(value);

const isBalance = (text: string): boolean =>
  /^[1-9]\d{0,38}$/.test(text) && BigInt(text) < 2n ** BigInt(8 * BALANCE_BYTES);

/** Checks the `evm` parameter. Returns what is wrong with it, or undefined if it is valid. */
export function validateEvm(evm: EvmParams, maxTxBytes: number): string | undefined {
  const { namespace, gasLimit, accounts, rules, carriedFrom, l1 } = evm;
  if (!Number.isInteger(namespace) || namespace < 0 || namespace > NAMESPACE_MAX)
    return `got evm.namespace ${namespace}, want an integer from 0 to ${NAMESPACE_MAX}`;
  const [min, max] = GAS_LIMIT_RANGE;
  if (!Number.isInteger(gasLimit) || gasLimit < min || gasLimit > max)
    return `got evm.gasLimit ${gasLimit}, want an integer from ${min} to ${max}`;
  if (accounts.length > EVM_ACCOUNTS_MAX)
    return `got ${accounts.length} evm.accounts, want at most ${EVM_ACCOUNTS_MAX}`;
  for (const [at, { address, balance }] of accounts.entries()) {
    if (!isEvmAddress(address)) return `got a malformed address in evm.accounts, want 0x and 40 lower-case hex digits`;
    if (address <= (accounts[at - 1]?.address ?? ""))
      return "got evm.accounts that are repeated or out of order, want ascending addresses";
    if (!isBalance(balance))
      return `got the balance ${balance.slice(0, 50)} for ${address}, want a decimal integer from 1 to 2^128 - 1`;
  }
  if (rules?.alloc !== undefined && maxTxBytes < EVM_MAX_TX_BYTES)
    return `got maxTxBytes ${maxTxBytes}, want at least ${EVM_MAX_TX_BYTES} with evm.alloc`;
  return (
    (l1 && validateL1(evm, l1, maxTxBytes)) ??
    (carriedFrom === undefined ? rules && validateRules(rules) : validateCarried(evm, carriedFrom))
  );
}

function validateL1(evm: EvmParams, l1: L1Params, maxTxBytes: number): string | undefined {
  const { faucet, accounts, rules, carriedFrom } = evm;
  if (l1.chainId === 1)
    return "got evm.l1.chainId 1, which is Ethereum's mainnet; this is a committee bridge for test networks";
  if (rules === undefined) return "got evm.l1, want it only with evm.rules";
  const error = validateRange("evm.l1", L1_RANGES, l1);
  if (error !== undefined) return error;
  if (l1.portal !== undefined && l1.portal !== 2) return `got evm.l1.portal ${l1.portal}, want 2 or none`;
  if (l1.chainId === rules.chainId) return `got ${l1.chainId} as evm.l1.chainId and as evm.chainId, want two IDs`;
  if (faucet || accounts.length > 0 || rules.alloc !== undefined || carriedFrom !== undefined)
    return "got evm.l1 with a faucet, first accounts or an earlier chain, want none, because all ether must come from deposits";
  if (maxTxBytes < EVM_MAX_TX_BYTES)
    return `got maxTxBytes ${maxTxBytes}, want at least ${EVM_MAX_TX_BYTES} with evm.l1`;
  return undefined;
}

/**
 * Checks the parameters of an Ethereum chain that continues another table's chain. The new chain keeps the old chain's
 * ID, so `chainId` may have 32 bits here instead of the usual 31. The extra bit is for old chains that began without
 * `evm.rules`, whose IDs have 32 bits.
 */
function validateCarried({ accounts, rules }: EvmParams, { height, blockNumber }: CarriedFrom): string | undefined {
  if (rules === undefined || rules.alloc !== undefined || accounts.length > 0)
    return "got evm.carriedFrom, want it only with evm.rules, and without first accounts";
  if (!Number.isInteger(rules.chainId) || rules.chainId < 1 || rules.chainId >= 2 ** 32)
    return `got evm.chainId ${rules.chainId} with evm.carriedFrom, want an integer from 1 to ${2 ** 32 - 1}`;
  if (![height, blockNumber].every((value) => Number.isSafeInteger(value) && value >= 0))
    return "got a height or a block number in evm.carriedFrom that is negative or no integer";
  return validateRules({ ...rules, chainId: 0 });
}

function validateRange<Name extends string>(
  prefix: string,
  ranges: Readonly<Record<Name, readonly [number, number]>>,
  values: Readonly<Record<NoInfer<Name>, number>>,
): string | undefined {
  for (const name of Object.keys(ranges) as Name[]) {
    const [[min, max], value] = [ranges[name], values[name]];
    if (!Number.isInteger(value) || value < min || value > max)
      return `got ${prefix}.${name} ${value}, want an integer from ${min} to ${max}`;
  }
  return undefined;
}

function validateRules(rules: EvmRules): string | undefined {
  const error = validateRange("evm", EVM_RULES_RANGES, rules);
  if (error !== undefined) return error;
  const pieces = rules.alloc?.length ?? 1;
  return pieces < 1 || pieces > ALLOC_PIECES_MAX
    ? `got ${pieces} hashes in evm.alloc, want 1 to ${ALLOC_PIECES_MAX}`
    : undefined;
}

/** Returns `evm` with its accounts sorted by address. */
export const sortedEvm = (evm: EvmParams): EvmParams => ({
  ...evm,
  accounts: evm.accounts.toSorted((a, b) => (a.address < b.address ? -1 : 1)),
});

/** Encodes a value as one byte: its index in `choices`. */
const choiceOf = <const T>(name: string, choices: readonly T[]): Part<T> =>
  mapped(
    u8,
    (tag) => {
      const choice = choices[tag];
      if (choice === undefined) throw new RangeError(`got ${name} ${tag}, want less than ${choices.length}`);
      return choice;
    },
    (choice: T) => choices.indexOf(choice),
  );

const accountPart = struct<FundedAccount>({
  address: mapped(
    hexOf<string>(20),
    (digits): FundedAccount["address"] => `0x${digits}`,
    (address) => address.slice(2),
  ),
  balance: mapped(
    hexOf<string>(BALANCE_BYTES),
    (digits) => BigInt(`0x${digits}`).toString(),
    (balance) =>
      BigInt(balance)
        .toString(16)
        .padStart(2 * BALANCE_BYTES, "0"),
  ),
});

export const evmRulesPart: Part<EvmRules> = mapped(
  struct<EvmRules & { readonly alloc: readonly string[] }>({
    chainId: u32,
    workPerSecond: u32,
    idleSeconds: u32,
    keyless: flag,
    development: flag,
    alloc: listUpTo(ALLOC_PIECES_MAX, hexOf<string>(32)),
  }),
  ({ alloc, ...rules }): EvmRules => (alloc.length === 0 ? rules : { ...rules, alloc }),
  (rules) => ({ ...rules, alloc: rules.alloc ?? [] }),
);

const hash = hexOf<string>(32);

export const carriedFromPart = struct<CarriedFrom>({
  networkId: hash,
  height: u64,
  logRoot: hash,
  blockNumber: u64,
  blockHash: hash,
  stateRoot: hash,
  remainderHash: hash,
});

export const l1Part: Part<L1Params> = struct<Omit<L1Params, "portal">>({ chainId: u64, deadlineSeconds: u32 });

export const portalVersionPart: Part<2> = choiceOf("evm.l1.portal", [2] as const);

/**
 * The encoding of the `evm` parameter, except for its fields `rules`, `carriedFrom` and `l1`. paramsCodec.ts encodes
 * each of those three as a parameter of its own.
 */
export const evmPart: Part<EvmParams> = struct<Omit<EvmParams, "rules" | "carriedFrom" | "l1">>({
  namespace: u32,
  fork: choiceOf("evm.fork", ["osaka"]),
  gasLimit: u32,
  blockSeconds: choiceOf("evm.blockSeconds", [0, 1]),
  faucet: flag,
  accounts: listUpTo(EVM_ACCOUNTS_MAX, accountPart),
});
