/**
 * Detects a browser that cannot store a signing key as a CryptoKey. In private windows and in Lockdown Mode, Safari
 * creates CryptoKeys but refuses to store them.
 */
import { StorageError } from "./store";

/**
 * True if `createSeat` failed because the browser refused to store the signing key as a CryptoKey. Such a browser can
 * still store the key as raw bytes.
 */
export const isKeyRefused = (error: unknown): boolean =>
  error instanceof StorageError && error.cause instanceof DOMException && error.cause.name === "DataCloneError";
