"use client";
/** The hooks through which components reach the visitor's contracts. */
import { useEffect, useState } from "react";
import { useStore } from "zustand";
import type { Result } from "@/lib/base/result";
import { localMemory } from "@/lib/page/state/browser/storages";
import { artifactFile, offerArtifact } from "@/lib/page/state/ethereum/artifactFile";
import { contractPrefix } from "@/lib/page/state/ethereum/storedKeys";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import { type Artifact, readArtifact } from "./artifact";
import { type Book, type Contract, openBook } from "./book";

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

export const useContracts = (): readonly Contract[] => useStore(useBook().store);

/** What is in the file that the visitor has dropped or chosen. Null without a file, and while it is being read. */
export function useArtifact(): Result<Artifact, string> | null {
  const file = useStore(artifactFile);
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
