/** An expected failure of a snapshot command. */

/** The command prints the message without a stack trace, because the error has a code. */
export class SnapshotError extends Error {
  readonly code = "bad-snapshot";
}
