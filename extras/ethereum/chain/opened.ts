/** E13: the record of opened transactions. It only grows, so full pages are hashed once, and snapshots carry them as pieces. */
import type { Hex } from "ox/Hex";
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import { sha256 } from "@/lib/protocol/crypto/hash";
import type { Batch } from "./batch";
import { NUMBER, type Opened, openedKey, STATE_ENTRY, STATE_KEY } from "./records";

export const NONE_OPENED: Opened = { pages: [], recent: [] };

const PAGE_HASHES = 512;

/** @param tableHeight of the envelope */
export function recordOpened(batch: Batch, { pages, recent }: Opened, hash: Hex, tableHeight: number): Opened {
  batch.set("hashes", openedKey(hash), NUMBER.encode(tableHeight));
  const hashes = [...recent, hash];
  if (hashes.length < PAGE_HASHES) return { pages, recent: hashes };
  const value = fromHex(hashes.map((each) => each.slice(2)).join(""));
  const page: Hex = `0x${toHex(sha256(value))}`;
  batch.set("state", pageKey(page), STATE_ENTRY.encode({ writtenAt: 0, value }));
  return { pages: [...pages, page], recent: [] };
}

export const pageKey = (page: Hex): Bytes => concatBytes(Uint8Array.of(STATE_KEY.openedPage), fromHex(page.slice(2)));

export const hashesInPage = (page: Bytes): Hex[] =>
  Array.from({ length: PAGE_HASHES }, (_, at): Hex => `0x${toHex(page.subarray(32 * at, 32 * (at + 1)))}`);
