/** Verifies the self-contained proof of a transaction offline, and reads and writes it as a file (P21). */

import { fromHex, toHex } from "@/lib/base/bytes";
import { countOf } from "@/lib/base/format";
import { boundedJson, JSON_LIMITS, JsonOverLimit } from "@/lib/base/json";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";
import { certificateParts } from "@/lib/protocol/chain/certificate";
import { codec, fixedBytes, listUpTo, type Part, struct, u32, u64 } from "@/lib/protocol/chain/codec";
import { hasUnboundedLog } from "@/lib/protocol/chain/features";
import { blockIdOf, headerPart } from "@/lib/protocol/chain/header";
import { txIdPart } from "@/lib/protocol/chain/ids";
import type { InclusionBundle } from "@/lib/protocol/chain/proof";
import { signedGenesisPart } from "@/lib/protocol/chain/signedGenesis";
import { transactionPart, txIdOf } from "@/lib/protocol/chain/transaction";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { verifyInclusion } from "@/lib/protocol/merkle/verify";
import { checkForm, checkSignatures, openRecord } from "./certificate";
import { type CheckStep, fails, holds, runChecks } from "./steps";

export const BUNDLE_FORMAT = "roundtable-proof/1";
/** The format of proof files for tables with genesis version 3. */
export const WIDE_BUNDLE_FORMAT = "roundtable-proof/2";
/**
 * The maximum size of an encoded proof. It allows for a Merkle path of 53 hashes, a transaction of 256 KiB, and two
 * signatures from each of 64 seats: one in the genesis and one in the certificate.
 */
const BUNDLE_BYTES_MAX = 512 * 1024;

/**
 * Verifies an inclusion proof. Resolves to true if the transaction is final on the chain whose genesis is in the proof.
 * Calls `emit` after each step.
 */
export async function verifyBundle(
  bundle: InclusionBundle,
  verifier: Verifier,
  nowMs: () => number,
  emit: (step: CheckStep) => void,
): Promise<boolean> {
  const { sealed: signedGenesis, tx, txId, index, path, header, certificate } = bundle;
  const opened = await openRecord(signedGenesis, verifier);
  if (!opened.ok) return runChecks([["acknowledgements", () => fails(opened.error)]], nowMs, emit);
  const table = opened.value;
  const blockId = blockIdOf(header);
  return runChecks(
    [
      [
        "acknowledgements",
        () => holds(`all ${countOf(table.n, "seat")} signed the genesis of network ${table.networkId}`),
      ],
      [
        "transaction id",
        () => {
          const got = txIdOf(table.networkId, tx);
          return got === txId ? holds(got) : fails(`got ${got}, want ${txId}`);
        },
      ],
      ["certificate", () => checkForm(certificate, table, header.height, blockId)],
      ["signatures", () => checkSignatures(certificate, table, verifier)],
      [
        "inclusion",
        () => {
          const included = verifyInclusion(
            leafHash(fromHex(txId)),
            index,
            header.logSize,
            path,
            fromHex(header.logRoot),
          );
          return included.ok
            ? holds(`entry ${index} of ${header.logSize}, final at height ${header.height} or before`)
            : fails(included.error.detail);
        },
      ],
    ],
    nowMs,
    emit,
  );
}

/** Serializes a proof as one line of JSON, with the format's name and the canonical bytes in hexadecimal. */
export function bundleToText(bundle: InclusionBundle): string {
  const seats = bundle.sealed.genesis.validators.length;
  const format = hasUnboundedLog(bundle.sealed.genesis.params) ? WIDE_BUNDLE_FORMAT : BUNDLE_FORMAT;
  return JSON.stringify({ format, seats, bytes: toHex(bundleCodec(seats).encode(bundle)) });
}

/**
 * The number of quotation marks in a valid proof file. The file has five strings (three field names and two values),
 * and none contains a quotation mark. `bundleFromText` counts the marks to detect a repeated field, which the JSON
 * parser would silently accept.
 */
const QUOTES = 10;

/**
 * Parses a proof file, the JSON that {@link bundleToText} writes. The whitespace may differ. Additional or repeated
 * fields are refused, because a person who reads the file might mistake them for part of the proof.
 */
export function bundleFromText(text: string): Result<InclusionBundle, string> {
  if (text.length > 2 * BUNDLE_BYTES_MAX)
    return err(`got ${text.length} characters, want at most ${2 * BUNDLE_BYTES_MAX}`);
  let json: unknown;
  try {
    json = boundedJson(text, JSON_LIMITS.message);
  } catch (error) {
    if (error instanceof JsonOverLimit) return err(error.message);
    const why = text.trim() === "" ? "nothing" : `invalid JSON (${messageOf(error)})`;
    return err(`got ${why}, want a Roundtable proof file`);
  }
  const { format, seats, bytes, ...more } = (typeof json === "object" && json !== null ? json : {}) as Record<
    string,
    unknown
  >;
  if (format === undefined) return err(`got JSON without a format field, want ${WIDE_BUNDLE_FORMAT}`);
  if (format !== BUNDLE_FORMAT && format !== WIDE_BUNDLE_FORMAT)
    return err(`got format ${String(format)}, want ${BUNDLE_FORMAT} or ${WIDE_BUNDLE_FORMAT}`);
  if (typeof seats !== "number") return err(`got seats ${JSON.stringify(seats)}, want a number from 1 to ${SEATS_MAX}`);
  if (!Number.isInteger(seats) || seats < 1 || seats > SEATS_MAX)
    return err(`got ${seats} seats, want 1 to ${SEATS_MAX}`);
  if (typeof bytes !== "string" || !/^([0-9a-f]{2})*$/.test(bytes))
    return err("got a proof file whose bytes field is missing or not hexadecimal");
  const decoded = bundleCodec(seats).decode(fromHex(bytes));
  if (!decoded.ok) return err(decoded.error.detail);
  const [other] = Object.keys(more);
  if (other !== undefined)
    return err(`got the field ${other.slice(0, 40)} next to the proof, want no additional fields`);
  if (text.split('"').length - 1 !== QUOTES) return err("got a duplicate field, want each field once");
  return bundleToText(decoded.value) === JSON.stringify({ format, seats, bytes })
    ? ok(decoded.value)
    : err("got a file whose fields do not match the proof that it contains, want the unmodified file");
}

const bundleCodec = (seats: number) => codec("proof", bundlePart(seats));

/**
 * The binary encoding of an inclusion proof. The genesis comes first, because its version determines how the rest is
 * encoded. With genesis version 3, the transaction's log index has 64 bits instead of 32, and the Merkle path may have
 * up to 53 hashes instead of 32.
 */
function bundlePart(seats: number): Part<InclusionBundle> {
  function entryPart({ genesis }: InclusionBundle["sealed"]) {
    const isWide = hasUnboundedLog(genesis.params);
    return struct<Omit<InclusionBundle, "sealed">>({
      tx: transactionPart,
      txId: txIdPart,
      index: isWide ? u64 : u32,
      path: listUpTo(isWide ? 53 : 32, fixedBytes(32)),
      header: headerPart,
      certificate: certificateParts(seats).finality,
    });
  }
  return {
    write(writer, bundle) {
      signedGenesisPart.write(writer, bundle.sealed);
      entryPart(bundle.sealed).write(writer, bundle);
    },
    read(reader) {
      const signedGenesis = signedGenesisPart.read(reader);
      return { sealed: signedGenesis, ...entryPart(signedGenesis).read(reader) };
    },
  };
}
