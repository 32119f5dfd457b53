/**
 * Finds the calls of Solidity's `console.log`, which go to an address without code. The devnet runs each transaction and
 * call a second time with the tracer, so the log cannot influence a result, and it also has the lines of reverted calls.
 */

import { checksum } from "ox/Address";
import { keccak256 } from "ox/Hash";
import { fromString, type Hex } from "ox/Hex";
import { format as withDecimals } from "ox/Value";
import type { EvmBlock, EvmChain } from "@/extras/ethereum/chain/types";
import type { Action, BlockContext, Engine, Frame, State } from "@/extras/ethereum/engine/types";
import { callMethods } from "@/extras/ethereum/rpc/calls";
import { RpcError } from "@/extras/ethereum/rpc/errors";
import type { Methods } from "@/extras/ethereum/rpc/params";
import { bytesOf } from "@/extras/ethereum/rpc/params";
import { startRehearsals } from "@/extras/ethereum/rpc/rehearsing";
import type { Extended } from "@/extras/ethereum/rpc/rpc";
import { replayOf } from "@/extras/ethereum/rpc/traces";

/** "console.log" in ASCII. */
const CONSOLE = "0x000000000000000000636f6e736f6c652e6c6f67";
/** A transaction that uses no more than this has run no code. */
const TRANSFER_GAS = 21_000;

/** The lines of each transaction of the block. */
export function consoleOfBlock(chain: EvmChain, block: EvmBlock): string[][] {
  const count = block.transactions.findLastIndex(({ gasUsed }) => gasUsed > TRANSFER_GAS) + 1;
  const parent = count === 0 ? null : chain.stateAt(block.number - 1);
  return parent === null ? [] : linesOf(chain.engine, parent, block, replayOf(block, 0, count));
}

/**
 * `eth_call` prints its lines. `eth_estimateGas` prints them only if it fails, because the client then sends no
 * transaction that would print them.
 */
export function printingCallMethods({ chain, pool }: Extended, print: (lines: readonly string[]) => void): Methods {
  function run(name: "eth_call" | "eth_estimateGas", params: readonly unknown[]): unknown {
    let last: Parameters<Engine["call"]> | undefined;
    const call: Engine["call"] = (...args) => {
      last = args;
      return chain.engine.call(...args);
    };
    try {
      const result = callMethods({ ...chain, engine: { ...chain.engine, call } }, pool)[name]?.(params);
      if (name === "eth_estimateGas") last = undefined;
      return result;
    } finally {
      if (last) print(linesOf(chain.engine, last[0], last[1], [{ type: "call", call: last[2] }]).flat());
    }
  }
  return { eth_call: (params) => run("eth_call", params), eth_estimateGas: (params) => run("eth_estimateGas", params) };
}

function linesOf(engine: Engine, state: State, block: BlockContext, actions: readonly Action[]): string[][] {
  try {
    const recording = { innerCalls: true, innerData: true };
    const { traces } = startRehearsals(engine)(state, block, { actions, recording });
    return traces.map((trace) => (trace.type === "executed" ? linesBelow(trace.frame) : []));
  } catch (error) {
    // Only the limits of a trace throw an RpcError.
    if (!(error instanceof RpcError)) throw error;
    return [["  The execution exceeds the limits of a trace, so any output of console.log is missing."]];
  }
}

const linesBelow = ({ children }: Frame): string[] =>
  children.flatMap((child) => {
    if (!("kind" in child)) return [];
    return child.to === CONSOLE ? [`  console.log: ${consoleText(child.input)}`] : linesBelow(child);
  });

// Decodes a call of Hardhat's or forge-std's `console.log`, and formats its arguments as anvil does.

/** Of one message. A contract can pass megabytes. */
const CHARS_MAX = 10_000;

interface Argument {
  readonly type: string;
  readonly value: bigint | string;
}

/** Data that is no known call is shown in hexadecimal. */
export function consoleText(input: Hex): string {
  const body = input.slice(10);
  const given = typesOf(input.slice(0, 10))?.map((type, at) => argumentAt(body, type, at));
  const text = given?.every((each) => each !== null) ? formatted(given) : input;
  return text.length > CHARS_MAX ? `${text.slice(0, CHARS_MAX)}…` : text;
}

let typesBySelector: ReadonlyMap<string, readonly string[]> | undefined;

function typesOf(selector: string): readonly string[] | undefined {
  typesBySelector ??= new Map(
    overloads().flatMap((types) => {
      const signature = `log(${types.join(",")})`;
      // Older versions of both libraries hash `uint` and `int` in place of the canonical names.
      const spellings = [signature, signature.replaceAll("int256", "int")];
      return spellings.map((each) => [keccak256(fromString(each)).slice(0, 10), types] as const);
    }),
  );
  return typesBySelector.get(selector);
}

function overloads(): string[][] {
  const combined = ["uint256", "string", "bool", "address"];
  const listsOf = (length: number): string[][] =>
    length === 0 ? [[]] : listsOf(length - 1).flatMap((list) => combined.map((type) => [...list, type]));
  const single = ["int256", "bytes", ...Array.from({ length: 32 }, (_, at) => `bytes${at + 1}`)];
  return [...[0, 1, 2, 3, 4].flatMap(listsOf), ...single.map((type) => [type]), ["string", "int256"]];
}

/** Null if the data ends too early. @param body the hexadecimal digits after the selector */
function argumentAt(body: string, type: string, at: number): Argument | null {
  const digitsAt = (offset: number, bytes: number) =>
    2 * (offset + bytes) <= body.length ? body.slice(2 * offset, 2 * (offset + bytes)) : null;
  const word = digitsAt(32 * at, 32);
  if (word === null) return null;
  const number = BigInt(`0x${word}`);
  if (type === "uint256") return { type, value: number };
  if (type === "int256") return { type, value: BigInt.asIntN(256, number) };
  if (type === "bool") return { type, value: String(number !== 0n) };
  if (type === "address") return { type, value: checksum(`0x${word.slice(24)}`) };
  if (/^bytes\d/.test(type)) return { type, value: `0x${word.slice(0, 2 * Number(type.slice(5)))}` };
  const length = digitsAt(Number(number), 32);
  const digits = length === null ? null : digitsAt(Number(number) + 32, Number(`0x${length}`));
  if (digits === null) return null;
  return { type, value: type === "bytes" ? `0x${digits}` : new TextDecoder().decode(bytesOf(`0x${digits}`)) };
}

/** If a string comes first, its placeholders take the further arguments. The remaining arguments follow it. */
function formatted([first, ...rest]: readonly Argument[]): string {
  const fill = (found: string): string => {
    if (found === "%%") return "%";
    const argument = rest.shift();
    return argument === undefined ? found : filled(found.slice(1), argument);
  };
  const text = String(first?.value ?? "");
  const start = first?.type === "string" ? text.replace(/%(?:[%sdifoOx]|\d{0,2}e)/g, fill) : text;
  return [start, ...rest.map(({ value }) => value)].join(" ");
}

/** @param placeholder without its percent sign */
function filled(placeholder: string, { type, value }: Argument): string {
  if (typeof value === "string") {
    if (placeholder === "s" || (placeholder === "x" && value.startsWith("0x"))) return value;
    if (/[oO]/.test(placeholder)) return `'${value}'`;
    return type === "bool" && placeholder === "d" ? String(Number(value === "true")) : "NaN";
  }
  if (placeholder === "x") return `0x${BigInt.asUintN(256, value).toString(16)}`;
  if (!placeholder.endsWith("e")) return String(value);
  if (placeholder !== "e") return withDecimals(value, Number.parseInt(placeholder, 10));
  const exponent = String(value < 0n ? -value : value).length - 1;
  return `${withDecimals(value, exponent)}e${exponent}`;
}
