/**
 * The latest final blocks of a table in memory, for its streams. Each variant of a block's event is encoded once, and all
 * readers get the same bytes. A reader whose next block is not here reads the archive.
 */

import type { ArchivableBlock } from "@/extras/gateway/archive/archive";
import { bodyBytes } from "@/extras/gateway/archive/writes";
import { namespaceJson } from "@/extras/gateway/namespaces";
import { blockJson } from "@/extras/gateway/responses";
import type { Certificate, FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Header } from "@/lib/protocol/chain/header";
import type { Height } from "@/lib/protocol/chain/ids";
import { type NamespaceEntry, namespaceEntries } from "@/lib/protocol/chain/namespaces";
import { toJson } from "@/lib/protocol/lightClient/json";
import { PIECE_BYTES } from "./memory";

/** What the events of a stream contain: the transactions' IDs alone, also their bodies, or one namespace. */
export type Variant = "ids" | "bodies" | number;

/** The events of `count` consecutive blocks. */
export interface Part {
  readonly bytes: Uint8Array;
  readonly count: number;
}

export interface Tail {
  /** @param wantedFrom no reader needs a block below this height */
  add(block: ArchivableBlock, wantedFrom: Height): void;
  /** The events from a height on: as many as fit into one write, and at least one. Null if the archive must be read. */
  read(from: Height, variant: Variant): Part | null;
}

const MIB = 1024 * 1024;
/**
 * The newest block stays whatever its size. Readers can ask for any number of namespaces, so encoded events have a limit of
 * their own: after that many bytes have been encoded, all events are dropped, and encoded again on demand.
 */
export const TAIL_MAX = { blocks: 64, bodyBytes: 16 * MIB, encodedBytes: 32 * MIB };

interface Entry {
  readonly block: ArchivableBlock;
  readonly certificate: FinalityCertificate;
  readonly events: Map<Variant, Uint8Array>;
  namespaces: readonly NamespaceEntry[] | null;
  readonly bodyBytes: number;
}

export function createTail(max = TAIL_MAX): Tail {
  const entries = new Map<Height, Entry>();
  /** Readers at the same height share a part. */
  const parts = new Map<string, Part>();
  let encodedBytes = 0;

  function counted(bytes: Uint8Array): Uint8Array {
    encodedBytes += bytes.length;
    return bytes;
  }

  function join(from: Height, variant: Variant): Part {
    if (encodedBytes > max.encodedBytes) {
      for (const entry of entries.values()) entry.events.clear();
      parts.clear();
      encodedBytes = 0;
    }
    const events: Uint8Array[] = [];
    let length = 0;
    for (let entry = entries.get(from); entry !== undefined; entry = entries.get(from + events.length)) {
      const event = entry.events.get(variant) ?? counted(encode(entry, variant));
      length += event.length;
      if (events.length > 0 && length > PIECE_BYTES) break;
      events.push(event);
    }
    const [only] = events;
    const bytes = only !== undefined && events.length === 1 ? only : counted(Buffer.concat(events));
    return { bytes, count: events.length };
  }

  return {
    add(block, wantedFrom) {
      const { header, certificate } = block;
      // A block without a certificate of its own needs later headers, which the archive supplies.
      if (certificate === null || header.height < wantedFrom) return;
      parts.clear();
      let bytes = bodyBytes(block);
      const added: Entry = { block, certificate, events: new Map(), namespaces: null, bodyBytes: bytes };
      for (const entry of entries.values()) bytes += entry.bodyBytes;
      for (const [height, entry] of entries) {
        if (height >= wantedFrom && entries.size < max.blocks && bytes <= max.bodyBytes) break;
        entries.delete(height);
        bytes -= entry.bodyBytes;
      }
      entries.set(header.height, added);
    },
    read(from, variant) {
      const header = entries.get(from)?.block.header;
      // With headers of version 1 the proof of a namespace needs the log before the block.
      if (header === undefined || (typeof variant === "number" && header.namespaceRoot === null)) return null;
      const key = `${from} ${variant}`;
      const part = parts.get(key) ?? join(from, variant);
      parts.set(key, part);
      return part;
    },
  };
}

type BlockJson = ReturnType<typeof blockJson> & { readonly proof?: unknown };

/**
 * IDs and hexadecimal bytes need no escaping, so they bypass `JSON.stringify`, which is slow on long strings.
 * All of the event is ASCII, and its texts are written one by one, because joining them would cost twice as much.
 * @param json of a block, or of its part in one namespace
 */
export function blockEvent(json: BlockJson, descent: readonly Header[], certificate: Certificate): Uint8Array {
  const { header, blockId, txIds, body, proof } = json;
  const ids = txIds.length === 0 ? "[]" : `["${txIds.join('","')}"]`;
  const rest = JSON.stringify({ proof, descent: descent.map(toJson), certificate: toJson(certificate) }).slice(1);
  const texts = [
    `id: ${header.height}\ndata: {"header":${JSON.stringify(header)},"blockId":"${blockId}","txIds":${ids},"body":${body ? "[" : null}`,
    ...(body ?? []).map(
      (tx, at) =>
        `${at === 0 ? "" : ","}{"version":${tx.version},"namespace":${tx.namespace},"salt":"${tx.salt}","payload":"${tx.payload}"}`,
    ),
    `${body ? "]" : ""},${rest}\n\n`,
  ];
  const event = Buffer.allocUnsafe(texts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const text of texts) at += event.write(text, at, "latin1");
  return event;
}

function encode(entry: Entry, variant: Variant): Uint8Array {
  const { header, blockId, txIds, body } = entry.block;
  const json =
    typeof variant === "number"
      ? namespaceJson(variant, { header, blockId, ...partIn(entry, variant) })
      : blockJson({ header, blockId, txIds, body: variant === "bodies" ? body : null });
  const event = blockEvent(json, [], entry.certificate);
  entry.events.set(variant, event);
  return event;
}

function partIn(entry: Entry, namespace: number) {
  const { txIds, body } = entry.block;
  entry.namespaces ??= namespaceEntries(txIds, body);
  return {
    txIds: txIds.filter((_, at) => body[at]?.namespace === namespace),
    body: body.filter((tx) => tx.namespace === namespace),
    entries: entry.namespaces,
  };
}
