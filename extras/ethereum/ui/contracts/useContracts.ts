"use client";
/** The hooks through which components reach the visitor's contracts. */
import { useEffect, useState, useSyncExternalStore } from "react";
import { artifactFile, offerArtifact } from "@/extras/ethereum/page/artifactFile";
import { type Artifact, readArtifact } from "@/extras/ethereum/page/contracts/artifact";
import { type Book, type Contract, openBook } from "@/extras/ethereum/page/contracts/book";
import { contractPrefix } from "@/extras/ethereum/page/storedKeys";
import type { Result } from "@/lib/base/result";
import { localMemory } from "@/lib/page/state/browser/storages";
import { useTab, useTabState } from "@/lib/page/state/useTab";

/** The book of the table that the page showed last. */
let current:
  | { readonly code: string; readonly networkId: string | null; readonly book: Book; close(): void }
  | undefined;

export function useBook(): Book {
  const { roomCode: code } = useTab();
  const networkId = useTabState((state) => state.networkId);
  // A tab that rejoins has no network ID for a moment.
  if (current?.code === code && (networkId === null || networkId === current.networkId)) return current.book;
  current?.close();
  const book = openBook(networkId === null ? null : localMemory(), networkId ?? "", Date.now);
  const onStorage = ({ key }: StorageEvent) => {
    if (key === null || key.startsWith(contractPrefix(networkId ?? ""))) book.refresh();
  };
  window.addEventListener("storage", onStorage);
  current = { code, networkId, book, close: () => window.removeEventListener("storage", onStorage) };
  return book;
}

export function useContracts(): readonly Contract[] {
  const { subscribe, contracts } = useBook();
  return useSyncExternalStore(subscribe, contracts, contracts);
}

/** What is in the file that the visitor has dropped or chosen. Null without a file, and while it is being read. */
export function useArtifact(): Result<Artifact, string> | null {
  const file = useSyncExternalStore(artifactFile.subscribe, artifactFile.getState, artifactFile.getInitialState);
  const [last, keep] = useState<{ readonly file: File; readonly read: Result<Artifact, string> } | null>(null);
  useEffect(() => {
    if (file === null) return;
    void readArtifact(file).then((read) => {
      if (artifactFile.getState() !== file) return;
      keep({ file, read });
      // An artifact stays open while the visitor looks at other views, but a refusal does not.
      if (!read.ok) offerArtifact(null);
    });
  }, [file]);
  return last !== null && (last.file === file || (file === null && !last.read.ok)) ? last.read : null;
}
