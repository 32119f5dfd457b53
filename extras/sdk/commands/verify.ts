/**
 * `npm run verify -- FILE`: verifies a transaction's proof file, without a server and without trusting the file. An
 * attacker can create a network of their own, so the proof's network is compared with `--network`. If
 * `--network` is a link with a checkpoint, the proof must belong to the checkpoint's chain, which may require a gateway
 * to show (P34).
 */

import { closeSync, openSync, readSync } from "node:fs";
import { isatty } from "node:tty";
import { parseArgs } from "node:util";
import { safeLine } from "@/extras/ethereum/page/explorer/decode";
import { validateCheckpoint } from "@/extras/sdk/cli/checkpoint";
import { KEY_VARIABLE } from "@/extras/sdk/cli/options";
import { describeFileError } from "@/lib/base/fileError";
import { codeOf } from "@/lib/base/files/processes";
import { boundedJson, JSON_LIMITS } from "@/lib/base/json";
import { messageOf } from "@/lib/base/messageOf";
import { serverIn } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";
import { textOfFile } from "@/lib/base/savedText";
import { onUnread, runCommand } from "@/lib/cli/command";
import { helpText } from "@/lib/cli/help";
import { ALLOW_UNKNOWN, readNetwork } from "@/lib/cli/tableOptions";
import type { LinkIdentity } from "@/lib/protocol/chain/checkpoint";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import {
  openedPayloadOf,
  PROOF_FILE_BYTES_MAX,
  type ProofFile,
  proofFromText,
  provesEnvelope,
  verifyProof,
} from "@/lib/protocol/lightClient/proofFile";
import { decodePayload } from "@/lib/trace/selectors/payload";

const USAGE = helpText(
  "verify",
  "FILE [options]",
  [
    ["FILE", "receipt or proof file from the gateway, the web UI or roundtable.proof(id); - reads standard input"],
    ["--network <id>", "network that the proof must belong to: the table's link, or the part after its # (required)"],
    [`--${ALLOW_UNKNOWN}`, "instead of --network: accept a proof of any network, even an attacker's"],
    [
      "--server <url>",
      "gateway that links the proof to the checkpoint in the table's link (default: the link's server)",
    ],
    ...KEY_VARIABLE,
  ],
  "Exit codes: 0 the proof is valid, 1 it is invalid or cannot be verified, 64 invalid arguments.",
);

interface CommandOptions {
  readonly text: string;
  /** Null to accept any network. */
  readonly network: LinkIdentity | null;
  readonly server: string | undefined;
}

/** A network's id: 32 bytes. */
const ID_DIGITS = 64;
const PAYLOAD_CHARS_MAX = 200;
/** An error can quote the file. */
const ERROR_CHARS_MAX = 400;
/** Read by descriptor, because accessing `process.stdin` makes Node switch it to non-blocking mode. */
const STDIN = 0;

process.exitCode = await runCommand({ usage: USAGE, read: readOptions, run: verify });

function readOptions(args: readonly string[]): Result<CommandOptions, string> {
  const options = {
    network: { type: "string" },
    server: { type: "string" },
    [ALLOW_UNKNOWN]: { type: "boolean" },
  } as const;
  try {
    const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
    const [file, ...more] = positionals;
    if (file === undefined || more.length > 0) return err(`got ${positionals.length} files, want one`);
    const network = readNetwork(values.network, values[ALLOW_UNKNOWN]);
    if (!network.ok) return network;
    if (file === "-" && isatty(STDIN)) console.error("Paste the proof. Ctrl+D ends the input.");
    const bytes = readFile(file);
    if (!bytes.ok) return bytes;
    return ok({
      text: textOfFile(bytes.value),
      network: network.value,
      server: values.server ?? serverIn(values.network ?? ""),
    });
  } catch (error) {
    return err(messageOf(error));
  }
}

/** Reads up to the size limit, because the file may be a pipe or a device that never ends. */
function readFile(file: string): Result<Uint8Array, string> {
  const bytes = new Uint8Array(PROOF_FILE_BYTES_MAX + 1);
  let length = 0;
  try {
    const source = file === "-" ? STDIN : openSync(file, "r");
    for (let more = 1; more > 0 && length < bytes.length; length += more)
      more = readSync(source, bytes, length, bytes.length - length, null);
    if (file !== "-") closeSync(source);
  } catch (error) {
    // Windows reports the end of a pipe as an EOF error.
    if (codeOf(error) !== "EOF") return err(`${file} cannot be read: ${describeFileError(error)}`);
  }
  return length > PROOF_FILE_BYTES_MAX
    ? err(`the file is larger than ${PROOF_FILE_BYTES_MAX} bytes, which is too large for a proof`)
    : ok(bytes.subarray(0, length));
}

/** Explains a file that was saved before the transaction was final. Returns undefined for any other file. */
function savedRefusal(text: string): string | undefined {
  try {
    const saved = boundedJson(text, JSON_LIMITS.message) as Readonly<Record<string, unknown>> | null;
    if (saved === null) return "the transaction was not final when this file was saved. Save the proof again.";
    const { code, detail, id, type } = saved;
    if (typeof id === "string" && type !== "refused")
      return `this is a transaction status from the gateway, and it has no receipt. Once the transaction is final, save transactions/${id.slice(0, ID_DIGITS)}/receipt.`;
    return typeof code === "string" ? `this is an error response from the server (${code}: ${detail})` : undefined;
  } catch {
    return undefined;
  }
}

function payloadLineOf(proof: ProofFile): string {
  const opened = openedPayloadOf(proof);
  if (opened !== null) return `Opened payload: ${decodePayload(opened, PAYLOAD_CHARS_MAX).text}`;
  if (provesEnvelope(proof))
    return "The transaction is sealed. This file proves its place, but neither its payload nor that it was opened.";
  return `Payload: ${decodePayload(proof.tx.payload, PAYLOAD_CHARS_MAX).text}`;
}

/** Resolves to the exit code. */
async function verify({ text, network, server }: CommandOptions): Promise<number> {
  // The exit code is the verdict, whether or not the output is read to its end.
  onUnread(() => undefined);
  const read = proofFromText(text);
  if (!read.ok) {
    console.error(`Not a proof: ${savedRefusal(text) ?? safeLine(read.error, ERROR_CHARS_MAX)}`);
    return 1;
  }
  const proof = read.value;
  const got = networkIdOf(proof.sealed.genesis);
  if (network !== null && network.networkId !== got) {
    console.error(`The proof belongs to network ${got}, not to network ${network.networkId}.`);
    return 1;
  }
  let holds = await verifyProof(
    proof,
    createVerifier(crypto.subtle),
    () => performance.now(),
    ({ name, ok: isGood, found }) => console.log(`${isGood ? "ok   " : "WRONG"} ${name}: ${found}`),
  );
  if (holds && network?.checkpoint) {
    const error = await validateCheckpoint(proof, network.checkpoint, server, process.env.ROUNDTABLE_KEY);
    holds = error === undefined;
    if (holds)
      console.log(`ok    checkpoint: same chain as block ${network.checkpoint.height}, the checkpoint in the link`);
    else console.error(`WRONG checkpoint: ${error}`);
  }
  console.log(
    holds ? `Transaction ${proof.txId} is final in network ${got}.\n${payloadLineOf(proof)}` : "Verification failed.",
  );
  return holds ? 0 : 1;
}
