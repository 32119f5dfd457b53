/** The JSON of the parameter `evm`. `validateParams` checks its ranges and the order of its accounts. */
import * as z from "zod/mini";
import {
  ALLOC_PIECES_MAX,
  defaultRules,
  EVM_ACCOUNTS_MAX,
  type EvmParams,
  type FundedAccount,
  isEvmAddress,
} from "@/lib/protocol/chain/evmParams";

const DEFAULTS = defaultRules();

const hashField = z.string().check(z.regex(/^[0-9a-f]{64}$/));

const accountSchema = z.strictObject({
  address: z.custom<FundedAccount["address"]>(isEvmAddress, "want 0x and 40 lower-case hexadecimal digits"),
  balance: z.string().check(z.maxLength(39)),
});

const rulesSchema = z.strictObject({
  chainId: z._default(z.int(), DEFAULTS.chainId),
  workPerSecond: z._default(z.int(), DEFAULTS.workPerSecond),
  idleSeconds: z._default(z.int(), DEFAULTS.idleSeconds),
  keyless: z.optional(z.boolean()),
  development: z._default(z.boolean(), false),
  alloc: z.optional(z.readonly(z.array(hashField).check(z.maxLength(ALLOC_PIECES_MAX)))),
});

const carriedSchema = z.strictObject({
  networkId: hashField,
  height: z.int(),
  logRoot: hashField,
  blockNumber: z.int(),
  blockHash: hashField,
  stateRoot: hashField,
  remainderHash: hashField,
});

const givenSchema = z.strictObject({
  namespace: z.int(),
  fork: z.literal("osaka"),
  gasLimit: z.int(),
  blockSeconds: z.literal([0, 1]),
  faucet: z._default(z.boolean(), false),
  accounts: z.readonly(z.array(accountSchema).check(z.maxLength(EVM_ACCOUNTS_MAX))),
  rules: z.optional(rulesSchema),
  carriedFrom: z.optional(carriedSchema),
  l1: z.optional(z.strictObject({ chainId: z.int(), deadlineSeconds: z.int(), portal: z.optional(z.literal(2)) })),
});

/** A codec, because the server also writes a room with this schema. */
export const evmField = z.codec(givenSchema, z.custom<EvmParams>(), {
  decode: ({ rules, ...evm }) => (rules ? { ...evm, rules: { ...rules, keyless: rules.keyless ?? evm.faucet } } : evm),
  encode: (evm) => evm,
});
