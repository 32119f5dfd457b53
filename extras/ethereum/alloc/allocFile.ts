/** Reads the file of `roundtable genesis --alloc`: a genesis file or a dump of geth, a state of anvil, or only their accounts. */

import { gunzipSync } from "node:zlib";
import { JSON_LIMITS, jsonExcess } from "@/lib/base/json";
import { err, ok, type Result } from "@/lib/base/result";
import { textOfFile } from "@/lib/base/savedText";
import { FILE_BYTES_MAX, parseJson, readBounded } from "@/lib/cli/document";
import { type Alloc, pieceHash, piecesOf } from "@/lib/protocol/chain/evmAlloc";
import { readAlloc } from "./allocJson";
import { dumpOfLines, isDump, isDumpLine, readDump } from "./gethDump";

export interface Allocated {
  readonly alloc: Alloc;
  /** Of the pieces (E15). */
  readonly hashes: readonly string[];
  /** Of the chain that the file describes, if the file says. */
  readonly chainId: string | undefined;
  /** The addresses whose private keys stand in the file. */
  readonly keyed: readonly string[];
}

const KIND = "a genesis file or a dump of geth, or a state of anvil";
/** `anvil_dumpState` returns gzip in hexadecimal. `cast rpc` prints it in quotes. */
const HEX_GZIP = /^"?(?:0x)?(1f8b[0-9a-f\s]*)"?$/i;
/** A line without its leading blanks. Empty lines take no memory, however many there are. */
const LINE = /\S[^\r\n]*/g;

export function readAllocFile(path: string): Result<Allocated, string> {
  const refuse = (cause: string) => err(`--alloc ${path}: ${cause}`);
  const file = readBounded(path);
  const json = file.ok ? jsonIn(file.value.bytes) : file;
  if (!json.ok) return refuse(json.error);
  const { alloc: ofGeth, accounts: ofAnvil } = Object(json.value);
  const accounts = ofGeth ?? ofAnvil ?? json.value;
  const alloc = isDump(json.value) ? readDump(json.value) : readAlloc(accounts);
  if (!alloc.ok) return refuse(alloc.error);
  if (alloc.value.length === 0) return refuse("got no account with a balance, a nonce or code");
  const pieces = piecesOf(alloc.value);
  if (!pieces.ok) return refuse(pieces.error);
  const keyed = Object.keys(accounts).filter((key) => accounts[key].privateKey || accounts[key].secretKey);
  return ok({ alloc: alloc.value, hashes: pieces.value.map(pieceHash), chainId: chainIdIn(json.value), keyed });
}

/** Takes the state out of gzip, hexadecimal digits, lines of JSON or a JSON-RPC response. */
function jsonIn(bytes: Uint8Array): Result<unknown, string> {
  if (bytes[0] === 0x1f && bytes[1] === 0x8b) return unzipped(bytes);
  const json = jsonOfText(textOfFile(bytes));
  if (!json.ok || !("jsonrpc" in Object(json.value))) return json;
  const { result } = Object(json.value);
  if (result === undefined || result === null) return err(`got a JSON-RPC response without a result, want ${KIND}`);
  return typeof result === "string" ? jsonOfText(result) : ok(result);
}

function jsonOfText(text: string): Result<unknown, string> {
  const digits = HEX_GZIP.exec(text.trim())?.[1];
  return digits === undefined ? jsonOrLines(text) : unzipped(Buffer.from(digits.replace(/\s+/g, ""), "hex"));
}

function unzipped(bytes: Uint8Array): Result<unknown, string> {
  try {
    return jsonOrLines(textOfFile(gunzipSync(bytes, { maxOutputLength: FILE_BYTES_MAX })));
  } catch {
    return err(`got gzip data that is cut short or damaged, or that unpacks to more than ${FILE_BYTES_MAX} bytes`);
  }
}

function jsonOrLines(text: string): Result<unknown, string> {
  const [firstLine = ""] = text.trimStart().split(/[\r\n]/, 1);
  const first = parseJson(firstLine, KIND);
  // A large file of one line is not parsed again, which would double the memory.
  if (first.ok && !isDumpLine(first.value) && firstLine.trimEnd() === text.trim()) return first;
  if (!first.ok || !isDumpLine(first.value)) return parseJson(text, KIND);
  const excess = jsonExcess(text, JSON_LIMITS.file);
  return excess === undefined ? dumpOfLines(valuesOfLines(text)) : err(excess);
}

function* valuesOfLines(text: string): Generator<Result<unknown, string>> {
  for (const { 0: line, index } of text.matchAll(LINE)) {
    const value = parseJson(line, "an account");
    yield value.ok ? value : err(`line ${lineNumberAt(text, index)}: ${value.error}`);
  }
}

function lineNumberAt(text: string, index: number): number {
  let line = 1;
  for (let at = 0; at < index; at++) if (text[at] === "\n" || (text[at] === "\r" && text[at + 1] !== "\n")) line++;
  return line;
}

/** A state of anvil has the chain ID only in the transactions of its blocks. */
function chainIdIn(json: unknown): string | undefined {
  const { config, blocks = [] } = Object(json);
  const given = String(config?.chainId ?? /"chainId":"(\w+)"/.exec(JSON.stringify(blocks))?.[1]);
  return /^(0x[0-9a-f]{1,16}|\d{1,20})$/i.test(given) ? String(BigInt(given)) : undefined;
}
