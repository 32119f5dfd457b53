/** Reads a block's transactions, receipts and withdrawals, and checks each list against its root in a proven header. */
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import { toHex as decodeRlp, fromHex as encodeRlp } from "ox/Rlp";
import { completeHeader, EMPTY_BODY, EMPTY_ROOT } from "@/extras/ethereum/chain/header";
import type { EvmBlock, EvmBody, EvmTransaction } from "@/extras/ethereum/chain/types";
import { isDeposit } from "@/extras/ethereum/engine/deposit";
import type { SignedTransaction } from "@/extras/ethereum/engine/types";
import { bytesOf, quantity } from "@/extras/ethereum/rpc/params";
import { present } from "@/lib/base/assert";
import { notProven, unverifiable } from "@/lib/client/refusals";
import { list, orNull } from "@/lib/protocol/lightClient/forms";
import { type Ask, dataForm } from "./gateway";
import { expectValue, integerOf, type ProvenBlock } from "./proofs";

type Item = Hex | readonly Item[];
type Checks = Awaited<ReturnType<typeof loadChecks>>;

export const loadChecks = async () => (await import("./localCall")).loadBlockChecks();

/** No root covers `tableHeight` and `tableId`, so the block has 0 and an empty string. */
export async function proveBlock(ask: Ask, header: ProvenBlock): Promise<EvmBlock> {
  const isEmpty = header.transactionsRoot === EMPTY_ROOT && header.withdrawalsRoot === EMPTY_ROOT;
  const body = isEmpty ? EMPTY_BODY : await proveBody(ask, header);
  return { ...completeHeader({ ...header, tableHeight: 0 }, body), ...body };
}

/** The size of a response bounds the list. */
const receiptsForm = orNull(list(Number.MAX_SAFE_INTEGER, dataForm));

async function proveBody(ask: Ask, header: ProvenBlock): Promise<EvmBody> {
  const [checks, block, receipts] = await Promise.all([
    loadChecks(),
    ask(dataForm, "debug_getRawBlock", quantity(header.number)),
    ask(receiptsForm, "debug_getRawReceipts", quantity(header.number)),
  ]);
  if (block === "0x" || receipts === null) throw unverifiable(`the gateway lacks block ${header.number}`);
  const lists = { ...listsIn(block), receipts };
  for (const name of ["transactions", "receipts", "withdrawals"] as const)
    expectValue(`the ${name} root of block ${header.number}`, checks.listRoot(lists[name]), header[`${name}Root`]);
  // From here on, every item is one that the validators have encoded.
  let gasBefore = 0;
  const transactions = lists.transactions.map((raw, index): EvmTransaction => {
    const { gasAfter, ...outcome } = outcomeOf(present(receipts[index], "the receipt of a transaction"));
    const gasUsed = gasAfter - gasBefore;
    gasBefore = gasAfter;
    return Object.assign(signedOf(checks, raw), outcome, { gasUsed, tableId: "" });
  });
  const withdrawals = lists.withdrawals.map((encoded) => {
    const [index, , address, amount] = decodeRlp(encoded) as [Hex, Hex, Hex, Hex];
    return { index: Number(integerOf(index)), address, amountGwei: Number(integerOf(amount)) };
  });
  return { transactions, withdrawals };
}

/** The entries of both tries. A block holds a legacy transaction as a list, and a typed one as a string (EIP-2718). */
function listsIn(block: Hex): { readonly transactions: readonly Hex[]; readonly withdrawals: readonly Hex[] } {
  try {
    const [, transactions, , withdrawals] = decodeRlp(block) as [Item, Item[], Item, Item[]];
    return {
      transactions: transactions.map((item) => (typeof item === "string" ? item : encodeRlp(item))),
      withdrawals: withdrawals.map((item) => encodeRlp(item)),
    };
  } catch {
    throw notProven("the gateway's block is not a block in RLP");
  }
}

function outcomeOf(receipt: Hex) {
  const [status, gas, , logs] = fieldsOf(receipt) as [Hex, Hex, Hex, [Hex, Hex[], Hex][]];
  return {
    success: status === "0x01",
    gasAfter: Number(integerOf(gas)),
    logs: logs.map(([address, topics, data]) => ({ address, topics, data })),
  };
}

/** EIP-2718: a type, which is below the first byte of any list, may precede the fields. */
const fieldsOf = (encoded: Hex): Item => decodeRlp(encoded < "0xc0" ? `0x${encoded.slice(4)}` : encoded) as Item;

/** The sender is recovered only on request, because most callers want one transaction of a block. */
function signedOf({ recover }: Checks, encoded: Hex): SignedTransaction {
  const raw = bytesOf(encoded);
  let sender: Hex | undefined;
  return {
    raw,
    hash: keccak256(encoded),
    get from() {
      // B3: a deposit has no signature, and names its sender.
      sender ??= isDeposit(raw) ? (fieldsOf(encoded)[1] as Hex) : recover(raw)?.from;
      return present(sender, "the sender of an executed transaction");
    },
  };
}
