/** Asks a contract whether it is an ERC-20 token. The contract is untrusted: its gas and its strings are bounded. */
import type { Hex } from "ox/Hex";
import { formatUnits, formatWhole } from "@/extras/ethereum/page/selectors/etherText";
import { cached } from "./cache";
import { decodeAddress, decodeNumber, decodeString } from "./decode";
import { ask, type Provider, quantity, requireResponse } from "./rpc";

export interface Token {
  readonly address: Hex;
  readonly name: string | null;
  readonly symbol: string;
  readonly decimals: number;
}

const SELECTORS = {
  name: "0x06fdde03",
  symbol: "0x95d89b41",
  decimals: "0x313ce567",
  totalSupply: "0x18160ddd",
  token: "0xfc0c546a",
} as const;

const CALL_GAS = 200_000;
const NAME_CHARS_MAX = 48;
const SYMBOL_CHARS_MAX = 12;
const TOKENS_MAX = 256;

/** Empty if the contract fails. */
const call = (provider: Provider, to: Hex, name: keyof typeof SELECTORS): Promise<Hex> =>
  ask(provider, "eth_call", { to, data: SELECTORS[name], gas: quantity(CALL_GAS) }, "latest").catch((error) => {
    requireResponse(error);
    return "0x";
  });

/** Null unless the contract has a symbol and decimals. */
export const readToken = cached(TOKENS_MAX, async (provider, address: Hex): Promise<Token | null> => {
  const symbol = decodeString(await call(provider, address, "symbol"), SYMBOL_CHARS_MAX);
  if (symbol === null) return null;
  const decimals = decodeNumber(await call(provider, address, "decimals"));
  if (decimals === null || decimals > 255n) return null;
  const name = decodeString(await call(provider, address, "name"), NAME_CHARS_MAX);
  return { address, name, symbol: symbol || "tokens", decimals: Number(decimals) };
});

/** The token that a pool of examples/dapp trades. */
export async function readPoolToken(provider: Provider, pool: Hex): Promise<Token | null> {
  const address = decodeAddress(await call(provider, pool, "token"));
  return address && readToken(provider, address);
}

export const readSupply = async (provider: Provider, token: Hex): Promise<bigint | null> =>
  decodeNumber(await call(provider, token, "totalSupply"));

/** Without the symbol. If the token is unknown, the amount is in its smallest unit. */
export const formatAmount = (amount: bigint, token: Token | null, digitsMax?: number): string =>
  token === null ? formatWhole(amount) : formatUnits(amount, token.decimals, digitsMax);
