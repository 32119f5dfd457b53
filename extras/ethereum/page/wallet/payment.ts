/** Validates the form for a payment in ether or in a token, and words the reasons for a refusal. */
import { checksum } from "ox/Address";
import type { Hex } from "ox/Hex";
import { format, from } from "ox/Value";
import { err, ok, type Result } from "@/lib/base/result";
import { failureOf } from "./responses";

/** Ether or a token. */
export interface Asset {
  readonly symbol: string;
  readonly decimals: number;
  readonly balance: bigint;
}

/**
 * A token can leave the list while the form is open. The amount must not then be paid in ether.
 * @param chosen a token's address; empty for ether
 */
export function assetOf(
  chosen: string,
  wei: bigint | null,
  tokens: readonly (Asset & { readonly address: Hex })[],
): Result<Asset, string> {
  if (chosen === "") return ok({ symbol: "ETH", decimals: 18, balance: wei ?? 0n });
  const token = tokens.find(({ address }) => address === chosen);
  return token === undefined ? err("This token is no longer listed. Choose another asset.") : ok(token);
}

/** An address in one letter case has no checksum (EIP-55), and is accepted. */
export function readRecipient(typed: string): Result<Hex, string> {
  const text = typed.trim();
  if (text === "") return err("Enter the recipient's address.");
  if (!/^0x[0-9a-fA-F]{40}$/.test(text)) return err("An address is 0x and 40 hexadecimal digits.");
  const address = checksum(text.toLowerCase());
  const hasChecksum = /[a-f]/.test(text) && /[A-F]/.test(text);
  return hasChecksum && address !== text
    ? err("The checksum is wrong: check the address for a typing error.")
    : ok(address);
}

/** Turns a decimal comma into a point. Refuses a comma that separates thousands, or could. Leaves other text as it is. */
export function withDecimalPoint(text: string): Result<string, string> {
  if (!text.includes(",")) return ok(text);
  if (/,.*[,.]|\..*,/.test(text))
    return err("Enter the number without thousands separators, such as 1234.5 or 1234,5.");
  const [, whole, group] = /^([1-9]\d{0,2}),(\d{3})(?!\d)/.exec(text) ?? [];
  if (group === undefined) return ok(text.replace(",", "."));
  // A keypad with a decimal comma has no point, so the suggestion has none either.
  const decimal = group.endsWith("0") ? `${whole},${group}`.replace(/,?0+$/, "") : `${whole},${group}0`;
  return err(`In ${whole},${group} the comma can mean thousands or decimals. Enter ${whole}${group} or ${decimal}.`);
}

/** The amount in the asset's smallest unit. */
export function readAmount(typed: string, { symbol, decimals, balance }: Asset): Result<bigint, string> {
  const pointed = withDecimalPoint(typed.trim());
  if (!pointed.ok) return pointed;
  // The zero that makes 1,1250 unambiguous is no decimal. Those of 1.000 count, because the user may mean a thousand.
  const text = typed.includes(",") ? pointed.value.replace(/(\.\d+?)0+$/, "$1") : pointed.value;
  if (!/^(\d+\.?\d*|\.\d+)$/.test(text)) return err("Enter a number, such as 2 or 0.5.");
  if ((text.split(".")[1] ?? "").length > decimals) return err(`${symbol} has at most ${decimals} decimals.`);
  const amount = from(text, decimals);
  if (amount === 0n) return err("Enter more than 0.");
  return amount > balance ? err(`You have only ${format(balance, decimals)} ${symbol}.`) : ok(amount);
}

/** The node's message as a sentence. The faucet's message states its rate limit and the time to wait. */
export function describeRefusal(cause: unknown): string {
  const { message } = failureOf(cause);
  if (/insufficient funds|gas required exceeds allowance/.test(message))
    return "The account has too little ether for this transaction and its fee.";
  return `${message.charAt(0).toUpperCase()}${message.slice(1).replace(/\.$/, "")}.`;
}
