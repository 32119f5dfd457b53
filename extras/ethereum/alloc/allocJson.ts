/** The accounts of E15 in the format of `alloc` in geth's genesis file. */
import * as z from "zod/mini";
import { fromHex, toHex } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import type { Alloc, AllocAccount } from "@/lib/protocol/chain/evmAlloc";

const digitsOf = (text: string): string => text.replace(/^0x/i, "").toLowerCase();
const wordOf = (digits: string): string => digits.padStart(64, "0");

/** JSON.parse has already rounded a number above 2⁵³. */
function quantity(bits: number) {
  const want = `want a decimal or hexadecimal integer below 2^${bits}, in quotes if it is large`;
  const isValid = (given: unknown): boolean =>
    (typeof given === "string" || Number.isSafeInteger(given)) &&
    /^(0x[0-9a-f]{1,80}|\d{1,80})$/i.test(String(given)) &&
    BigInt(String(given)) < 2n ** BigInt(bits);
  return z.nullish(z.custom<string | number>(isValid, want));
}

const WORD = /^[0-9a-f]{0,64}$/;
const accountSchema = z.object(
  {
    balance: quantity(256),
    nonce: quantity(52),
    code: z.nullish(
      z
        .string("want hexadecimal digits")
        .check(
          z.refine(
            (text) => text.length % 2 === 0 && !/[^0-9a-f]/.test(digitsOf(text)),
            "want whole bytes in hexadecimal digits",
          ),
        ),
    ),
    // One check for all slots: zod would report each wrong one, and overflow the stack.
    storage: z.nullish(
      z.pipe(
        z.record(z.string(), z.unknown(), "want an object of slots"),
        z.custom<Record<string, string>>(
          (slots) => Object.values(Object(slots)).every((it) => typeof it === "string" && WORD.test(digitsOf(it))),
          "want up to 64 hexadecimal digits",
        ),
      ),
    ),
  },
  "want an object",
);

/** Genesis files for tests often have comments and keys. Any other field could be a typing error that loses state. */
const KNOWN_FIELD = /^(balance|nonce|code|storage|comment|privateKey|secretKey|_.*)$/;

/** Sorts the accounts, and leaves out empty accounts and slots that are zero. `piecesOf` checks the limits. */
export function readAlloc(json: unknown): Result<Alloc, string> {
  if (typeof json !== "object" || json === null || Array.isArray(json))
    return err("got no object of accounts, want one that maps each address to its account");
  const alloc: AllocAccount[] = [];
  for (const [key, given] of Object.entries(json)) {
    const account = readAccount(key, given);
    if (!account.ok) return account;
    const { balance, nonce, code, storage } = account.value;
    if (/[^0]/.test(balance) || nonce + code.length + storage.length > 0) alloc.push(account.value);
  }
  return ok(alloc.toSorted((a, b) => (a.address < b.address ? -1 : 1)));
}

function readAccount(key: string, given: unknown): Result<AllocAccount, string> {
  const address = digitsOf(key);
  // The message leaves out the rest of the text, which could be a private key.
  if (!/^[0-9a-f]{40}$/.test(address))
    return err(`got the key ${JSON.stringify(key.slice(0, 12))}, want an address of 40 hexadecimal digits`);
  const parsed = z.safeParse(accountSchema, given);
  if (!parsed.success) {
    const [issue] = parsed.error.issues;
    return err(`got an invalid ${String(issue?.path[0] ?? "account")} for 0x${address}, ${issue?.message}`);
  }
  const unknown = Object.keys(Object(given)).find((name) => !KNOWN_FIELD.test(name));
  if (unknown !== undefined)
    return err(
      `got the field ${JSON.stringify(unknown.slice(0, 20))} for 0x${address}, want balance, nonce, code or storage`,
    );
  const { balance, nonce, code } = parsed.data;
  const slots = Object.entries(parsed.data.storage ?? {});
  if (slots.some(([slot]) => !WORD.test(digitsOf(slot))))
    return err(`got an invalid slot for 0x${address}, want up to 64 hexadecimal digits`);
  const storage = slots
    .map(([slot, value]) => ({ slot: wordOf(digitsOf(slot)), value: wordOf(digitsOf(value)) }))
    .filter(({ value }) => /[^0]/.test(value))
    .sort((a, b) => (a.slot < b.slot ? -1 : 1));
  return ok({
    address,
    balance: wordOf(BigInt(balance ?? 0).toString(16)),
    nonce: Number(nonce ?? 0),
    code: fromHex(digitsOf(code ?? "")),
    storage,
  });
}

export const allocJson = (alloc: Alloc) =>
  Object.fromEntries(
    alloc.map(({ address, balance, nonce, code, storage }) => [
      `0x${address}`,
      {
        balance: String(BigInt(`0x${balance}`)),
        ...(nonce > 0 && { nonce: String(nonce) }),
        ...(code.length > 0 && { code: `0x${toHex(code)}` }),
        ...(storage.length > 0 && {
          storage: Object.fromEntries(storage.map(({ slot, value }) => [`0x${slot}`, `0x${value}`])),
        }),
      },
    ]),
  );
