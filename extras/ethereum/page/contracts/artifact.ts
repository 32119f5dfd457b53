/** Reads the file that a compiler has written for one contract: an artifact of Foundry, Hardhat or solc, or a bare ABI. */

import type { Hex } from "ox/Hex";
import { safeLine } from "@/extras/ethereum/page/explorer/decode";
import { JSON_LIMITS, jsonExcess } from "@/lib/base/json";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";
import { textOfFile } from "@/lib/base/savedText";
import { type Abi, parseAbi } from "./abi";

export interface Artifact {
  readonly name: string;
  readonly abi: Abi;
  /** The creation code, or why the contract cannot be deployed. Its ABI is useful in either case. */
  readonly code: Result<Hex, string>;
}

/** An artifact with its syntax tree has a few megabytes. */
export const FILE_MIB_MAX = 16;
export const NAME_CHARS_MAX = 64;

const ADVICE = "Use out/X.sol/X.json from Foundry, or artifacts/contracts/X.sol/X.json from Hardhat.";

/** The error is one or two sentences that name the file. */
export async function readArtifact(file: File): Promise<Result<Artifact, string>> {
  const refuse = (reason: string) => err(`${safeLine(file.name, NAME_CHARS_MAX)} ${reason}`);
  if (file.size > FILE_MIB_MAX * 2 ** 20) return refuse(`is larger than ${FILE_MIB_MAX} MiB. ${ADVICE}`);
  if (/\.(sol|vy)$/i.test(file.name)) return refuse(`is source code, which the page does not compile. ${ADVICE}`);
  const bytes = await file.arrayBuffer().catch(() => null);
  if (bytes === null) return refuse("cannot be read. It may be a folder, or it has changed since you chose it.");
  const text = textOfFile(new Uint8Array(bytes));
  if (text.trim() === "") return refuse("is empty.");
  const excess = jsonExcess(text, JSON_LIMITS.document);
  if (excess !== undefined) return refuse(`is too large to read (${excess}). ${ADVICE}`);
  const json = parseJson(text);
  if (!json.ok) return refuse(`is not valid JSON (${safeLine(json.error, 120)}). ${ADVICE}`);
  const artifact = artifactIn(json.value, file.name.replace(/(\.abi)?(\.json)?$/i, ""));
  return artifact.ok ? artifact : refuse(artifact.error);
}

function parseJson(text: string): Result<unknown, string> {
  try {
    return ok(JSON.parse(text));
  } catch (error) {
    return err(messageOf(error));
  }
}

function artifactIn(json: unknown, fileName: string): Result<Artifact, string> {
  const entries = Array.isArray(json) ? json : at(json, "abi");
  if (entries === undefined) return err(`${describeOtherFile(json)}. ${ADVICE}`);
  const abi = parseAbi(entries);
  if (!abi.ok) return err(`has an ABI that the page cannot use: ${abi.error}.`);
  const [target] = Object.values(Object(at(json, "metadata", "settings", "compilationTarget")));
  const names = [at(json, "contractName"), target, fileName].filter((it) => typeof it === "string");
  const name = names.map((it) => safeLine(it, NAME_CHARS_MAX)).find((it) => it !== "") ?? "Contract";
  return ok({ name, abi: abi.value, code: codeIn(json) });
}

const at = (json: unknown, ...path: readonly string[]): unknown =>
  path.reduce(
    (value, key) => (typeof value === "object" && value !== null ? Reflect.get(value, key) : undefined),
    json,
  );

function describeOtherFile(json: unknown): string {
  if (at(json, "buildInfo") !== undefined) return "is Hardhat's debug file, which lies beside the artifact";
  const isBuild = ["output", "input", "contracts", "source_id_to_path"].some((key) => at(json, key) !== undefined);
  return isBuild ? "describes a whole build, not one contract" : "has no ABI";
}

function codeIn(json: unknown): Result<Hex, string> {
  // Foundry and solc have an object with the code and its link references. Hardhat has both at the top.
  const bytecode = at(json, "bytecode") ?? at(json, "evm", "bytecode");
  const code = at(bytecode, "object") ?? bytecode;
  if (code === undefined) return err("This file has only an ABI. To deploy the contract, use its artifact.");
  const digits = typeof code === "string" ? code.trim().replace(/^0x/i, "") : null;
  if (digits === "") return err("This is an interface or an abstract contract, so it has no code to deploy.");
  if (digits?.includes("__"))
    return err(describeUnlinked(at(bytecode, "linkReferences") ?? at(json, "linkReferences")));
  if (digits === null || digits.length % 2 !== 0 || /[^0-9a-f]/i.test(digits))
    return err("The bytecode in this file is not hexadecimal. Compile the contract again.");
  return ok<Hex>(`0x${digits.toLowerCase()}`);
}

function describeUnlinked(references: unknown): string {
  const names = Object.values(Object(references)).flatMap((libraries) => Object.keys(Object(libraries)));
  const which = names.length === 0 ? "" : `: ${safeLine(names.join(", "), 200)}`;
  return `The code needs libraries that are not linked${which}. Deploy them first, and compile with their addresses.`;
}
