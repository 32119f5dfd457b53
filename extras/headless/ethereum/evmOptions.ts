/** The options of `roundtable genesis` that give a table an Ethereum chain. */
import { checksum } from "ox/Address";
import { formatEther, fromEther } from "ox/Value";
import { SECOND_RULES_CONTRACTS } from "@/extras/ethereum/chain/rules";
import { SYSTEM_CONTRACTS } from "@/extras/ethereum/engine/systemContracts";
import { toHex } from "@/lib/base/bytes";
import { countOf } from "@/lib/base/format";
import { err, ok, type Result } from "@/lib/base/result";
import { type Alloc, supplyOf } from "@/lib/protocol/chain/evmAlloc";
import {
  type CarriedFrom,
  type EvmParams,
  type FundedAccount,
  isEvmAddress,
  type L1Params,
} from "@/lib/protocol/chain/evmParams";

type Row = readonly [label: string, value: string];

/** The fields of the parameter `evm` that `--param` can replace. */
const OF_CHAIN = ["namespace", "gasLimit", "blockSeconds"];
const OF_RULES = ["chainId", "workPerSecond", "idleSeconds", "keyless"];
export const EVM_PARAMETERS = [...OF_CHAIN, ...OF_RULES].map((name) => `evm.${name}`);

/** The parameter with these fields replaced, whose types are not checked yet. */
export function withEvmFields(evm: EvmParams, given: readonly (readonly [string, number | string])[]): object {
  const flags: Readonly<Record<string, boolean>> = { true: true, false: false, 1: true, 0: false };
  const among = (names: readonly string[]) =>
    Object.fromEntries(
      given
        .map(([name, value]) => [name.slice("evm.".length), value] as const)
        .filter(([name]) => names.includes(name))
        .map(([name, value]) => [name, name === "keyless" && Object.hasOwn(flags, value) ? flags[value] : value]),
    );
  return { ...evm, ...among(OF_CHAIN), rules: { ...evm.rules, ...among(OF_RULES) } };
}

/** Reads `ADDRESS=ETHER`. A wrong address cannot be corrected later, so an address in mixed case must have its checksum (EIP-55). */
export function readFunding(text: string): Result<FundedAccount, string> {
  const [given = "", ether, extra] = text.split("=").map((part) => part.trim());
  const address = given.toLowerCase();
  // The message leaves out the text, which could be a private key.
  if (!isEvmAddress(address) || ether === undefined || extra !== undefined)
    return err("got a malformed --fund, want ADDRESS=ETHER, with 0x and 40 hexadecimal digits as the address");
  if (/[a-f]/.test(given) && /[A-F]/.test(given) && given !== checksum(address))
    return err(`got --fund ${given}, whose checksum is wrong; check the address for a typing error`);
  const wei = /^\d{1,20}(\.\d{1,18})?$/.test(ether) ? fromEther(ether) : 0n;
  if (wei === 0n)
    return err(`got ${ether.slice(0, 40)} ether for ${given}, want a positive amount such as 1000 or 0.5`);
  return ok({ address, balance: String(wei) });
}

/** The rows of the summary that operators compare. */
export const evmRows = ({ faucet, accounts, carriedFrom, l1 }: EvmParams, chainId: number): readonly Row[] => [
  ["Chain ID", String(chainId)],
  ...(carriedFrom ? carriedRows(carriedFrom) : []),
  ...(l1 ? l1Rows(l1) : []),
  ["Faucet", faucet ? "on" : "off"],
  ...accounts.map(
    ({ address, balance }) => ["Account", `${checksum(address)} ${formatEther(BigInt(balance))} ETH`] as const,
  ),
];

const l1Rows = ({ chainId, deadlineSeconds }: L1Params): readonly Row[] => [
  ["Layer 1", `chain ${chainId}, through a committee bridge for test networks`],
  ["Deadline", `the portal freezes if a deposit stays unexecuted for ${deadlineSeconds} s`],
];

const carriedRows = (from: CarriedFrom): readonly Row[] => [
  ["Continues", `network ${from.networkId} after table block ${from.height}`],
  ["Log root", from.logRoot],
  ["Starts at", `Ethereum block ${from.blockNumber} (0x${from.blockHash})`],
];

/** The network ID covers the accounts of `--alloc`, so the summary only counts them, and names those that E2 replaces. */
export function allocRows(alloc: Alloc): readonly Row[] {
  if (alloc.length === 0) return [];
  const contracts = alloc.filter(({ code }) => code.length > 0);
  const replaced = [...SYSTEM_CONTRACTS, ...SECOND_RULES_CONTRACTS].filter((own) =>
    contracts.some(
      ({ address, code, storage }) =>
        `0x${address}` === own.address && (`0x${toHex(code)}` !== own.code || storage.length > 0),
    ),
  );
  return [
    [
      "Alloc",
      `${countOf(alloc.length, "account")}, ${contracts.length} with code, ${formatEther(supplyOf(alloc))} ETH`,
    ],
    ...replaced.map(
      ({ address }) => ["Alloc", `${checksum(address)} has the chain's own code, and no storage`] as const,
    ),
  ];
}
