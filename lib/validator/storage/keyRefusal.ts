/** Safari creates CryptoKeys in private windows and in Lockdown Mode, but refuses to store them. */
import { StorageError } from "./store";

/** True if a seat could not be created for this reason; with a key of raw bytes it can. */
export const isKeyRefused = (error: unknown): boolean =>
  error instanceof StorageError && error.cause instanceof DOMException && error.cause.name === "DataCloneError";
