/**
 * Stored data of a chain that is missing, malformed or another chain's. Only this error lets a host discard the storage.
 * After any other exception, such as a trap of the engine, the same blocks would fail again in a new storage.
 */
export class Damage extends Error {
  /** Unlike the class, the code survives the way from a worker thread. */
  readonly code = DAMAGE_CODE;
}

export const DAMAGE_CODE = "DAMAGED_CHAIN";
