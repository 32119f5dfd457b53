/** Shows the worker's warnings about its storage. Joining a room and starting a table do not clear them. */

import type { UserError } from "@/lib/trace/texts/userError";
import { userErrorOf } from "@/lib/trace/texts/userError";
import type { StorageWarning } from "@/lib/validator/port/port";
import type { TabStore } from "./store";

const WAITS: readonly string[] = ["store-busy", "disk-full"] satisfies StorageWarning["code"][];

export function showStorageWarning(store: TabStore, warning: StorageWarning | null): void {
  if (warning !== null) store.setState({ trouble: userErrorOf(warning.code, warning.detail) });
  else if (WAITS.includes(store.getState().trouble?.code ?? "")) store.setState({ trouble: null });
}

/** The error if it is a warning about the storage; else null. */
export const storageWarningIn = (trouble: UserError | null): UserError | null =>
  trouble !== null && (WAITS.includes(trouble.code) || trouble.code === "store-unreadable") ? trouble : null;
