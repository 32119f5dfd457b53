/** Reads the file of `roundtable genesis --alloc`: a genesis file of geth, a state file of anvil, or only their accounts. */
import { err, ok, type Result } from "@/lib/base/result";
import { type Alloc, pieceHash, piecesOf } from "@/lib/protocol/chain/evmAlloc";
import { readAlloc } from "@/lib/validator/headless/keys/allocJson";
import { readJsonFile } from "@/lib/validator/headless/keys/document";

export interface Allocated {
  readonly alloc: Alloc;
  /** Of the pieces (E15). */
  readonly hashes: readonly string[];
}

export function readAllocFile(path: string): Result<Allocated, string> {
  const refuse = (cause: string) => err(`--alloc ${path}: ${cause}`);
  const file = readJsonFile(path, "a genesis file of geth");
  if (!file.ok) return refuse(file.error);
  const { json } = file.value;
  const { alloc: ofGeth, accounts: ofAnvil } = Object(json);
  const alloc = readAlloc(ofGeth ?? ofAnvil ?? json);
  if (!alloc.ok) return refuse(alloc.error);
  if (alloc.value.length === 0) return refuse("got no account with a balance, a nonce or code");
  const pieces = piecesOf(alloc.value);
  return pieces.ok ? ok({ alloc: alloc.value, hashes: pieces.value.map(pieceHash) }) : refuse(pieces.error);
}
