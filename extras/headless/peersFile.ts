/**
 * `peers.json` in the data folder: the port at which this process last listened, and the addresses that validators
 * announced on authenticated links. The file is only a hint, so a fault in it never stops the process.
 */

import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { isHex } from "@/lib/base/bytes";
import { describeFileError } from "@/lib/base/fileError";
import { writeDurablySync } from "@/lib/base/files/durable";
import { FILE_MODE } from "@/lib/base/files/privateFiles";
import { codeOf } from "@/lib/base/files/processes";
import { remember } from "@/lib/base/recent";
import { err, ok, type Result } from "@/lib/base/result";
import { textOfFile } from "@/lib/base/savedText";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import { ADDRESSES_MAX, PORT_MIN, parseAddress } from "./addresses";

type Validators = ReadonlyMap<PublicKey, readonly string[]>;

export interface PeersFile {
  /** Null if none is remembered. */
  port(): number | null;
  /** Addresses as `HOST:PORT`, by signing key. */
  validators(): Validators;
  rememberPort(port: number): void;
  rememberValidators(announced: Validators): void;
}

export type Warn = (code: string, detail: string) => void;

const PEERS_FILE_VERSION = 1;
/** A full table and as many former validators. A further one replaces the validator that was linked longest ago. */
export const VALIDATORS_MAX = 2 * SEATS_MAX;
/** Twice the size of the largest file that is written. */
const FILE_BYTES_MAX = 192 * 1_024;

interface Content {
  port: number | null;
  readonly validators: Map<PublicKey, readonly string[]>;
}

export function openPeersFile(folder: string, warn: Warn): PeersFile {
  const path = join(folder, "peers.json");
  const read = readContent(path);
  if (!read.ok) warn("peers-file", `${path} is ignored and will be replaced: ${read.error}`);
  const content = read.ok ? read.value : emptyContent();
  let isSaved = read.ok;
  let hasFailed = false;

  function save(): void {
    const { port, validators } = content;
    const json = { version: PEERS_FILE_VERSION, port, validators: Object.fromEntries(validators) };
    isSaved = false;
    try {
      writeDurablySync(path, `${JSON.stringify(json, null, 2)}\n`, FILE_MODE);
      isSaved = true;
    } catch (error) {
      if (!hasFailed)
        warn("peers-file", `the addresses of peers cannot be saved in ${path}: ${describeFileError(error)}`);
    }
    hasFailed = !isSaved;
  }

  return {
    port: () => content.port,
    validators: () => content.validators,
    rememberPort(port) {
      if (port === content.port) return;
      content.port = port;
      save();
    },
    rememberValidators(announced) {
      for (const [key, addresses] of announced) {
        isSaved &&= String(content.validators.get(key) ?? []) === String(addresses);
        remember(content.validators, key, addresses, VALIDATORS_MAX);
      }
      if (!isSaved) save();
    },
  };
}

const emptyContent = (): Content => ({ port: null, validators: new Map() });

function readContent(path: string): Result<Content, string> {
  try {
    if (statSync(path).size > FILE_BYTES_MAX) return err(`the file is larger than ${FILE_BYTES_MAX} bytes`);
    return contentOf(JSON.parse(textOfFile(readFileSync(path))));
  } catch (error) {
    if (codeOf(error) === "ENOENT") return ok(emptyContent());
    return err(error instanceof SyntaxError ? "the file is not JSON in UTF-8" : describeFileError(error));
  }
}

function contentOf(json: unknown): Result<Content, string> {
  const { version, port, validators } = isObject(json) ? json : {};
  if (version !== PEERS_FILE_VERSION) return err(`got version ${JSON.stringify(version)}, want ${PEERS_FILE_VERSION}`);
  if (port !== null && !isPort(port)) return err(`want "port" to be null or an integer from ${PORT_MIN} to 65535`);
  if (!isObject(validators)) return err('want "validators" to be an object');
  const content: Content = { port, validators: new Map() };
  for (const [key, addresses] of Object.entries(validators)) {
    if (!isKey(key) || !isAddressList(addresses))
      return err(`want "validators" to map signing keys to lists of at most ${ADDRESSES_MAX} addresses HOST:PORT`);
    remember(content.validators, key, addresses, VALIDATORS_MAX);
  }
  return ok(content);
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

const isPort = (value: unknown): value is number =>
  typeof value === "number" && Number.isInteger(value) && value >= PORT_MIN && value <= 65_535;

const isKey = (text: string): text is PublicKey => isHex(text, 32);

const isAddressList = (value: unknown): value is readonly string[] =>
  Array.isArray(value) &&
  value.length <= ADDRESSES_MAX &&
  value.every((each) => typeof each === "string" && parseAddress(each) !== null);
