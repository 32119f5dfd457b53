/**
 * Detects a browser that cannot store a signing key as a CryptoKey. In private windows and in Lockdown Mode, Safari
 * creates CryptoKeys but refuses to store them.
 */
import { StorageError } from "./store";

/** True if creating a seat failed because the browser refused to store its CryptoKey. A raw key can still be stored. */
export const isKeyRefused = (error: unknown): boolean =>
  error instanceof StorageError && error.cause instanceof DOMException && error.cause.name === "DataCloneError";
