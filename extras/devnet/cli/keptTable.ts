/** The format of `devnet.json`: the table that a devnet resumes. */

import * as z from "zod/mini";
import { boundedJson, JSON_LIMITS } from "@/lib/base/json";
import { err, ok, type Result } from "@/lib/base/result";
import { textOfFile } from "@/lib/base/savedText";
import { networkField, parse, roomField, starterField } from "@/lib/network/signaling/fields";
import { PRESETS } from "@/lib/protocol/chain/params";
import { SEATS_MAX } from "./options";

/** Version 1 has the same fields. */
const DEVNET_VERSION = 2;

const keptSchema = z.object({
  code: roomField,
  networkId: networkField,
  seats: z.int().check(z.minimum(1), z.maximum(SEATS_MAX)),
  preset: z.enum(Object.keys(PRESETS)),
  /** Absent unless the table has an Ethereum chain. */
  evm: z.optional(z.literal(true)),
  /** Of an Ethereum chain with the second rules. */
  chainId: z.optional(z.int()),
  workPerSecond: z.optional(z.int()),
  /** Absent unless the chain settles on a Layer 1. */
  l1: z.optional(z.object({ chainId: z.int(), deadlineSeconds: z.int(), isPractice: z.boolean() })),
  /** The secret in the link, so that the link stays valid. */
  secret: starterField,
});
export type KeptTable = z.output<typeof keptSchema>;

export const keptText = (table: KeptTable): string =>
  `${JSON.stringify({ version: DEVNET_VERSION, ...table }, null, 2)}\n`;

export function readKept(file: Uint8Array): Result<KeptTable, string> {
  const json = jsonIn(textOfFile(file));
  if (typeof json !== "object" || json === null) return err("got text that is not a JSON object in UTF-8");
  const version = "version" in json ? json.version : undefined;
  if (version !== 1 && version !== DEVNET_VERSION)
    return err(`got version ${JSON.stringify(version)}, want 1 or ${DEVNET_VERSION}`);
  const kept = parse(keptSchema, json);
  return kept.ok ? ok(kept.value) : err(kept.error.detail.replace(/^body\./, ""));
}

/** Undefined if the text is not JSON. */
export function jsonIn(text: string): unknown {
  try {
    return boundedJson(text, JSON_LIMITS.file);
  } catch {
    return undefined;
  }
}
