/** Why a relayer cannot do its work. It retries after every fault. */
import { messageOf } from "@/lib/base/messageOf";

export const RELAYER_REASONS = [
  "no-bridge",
  "l2",
  "l1",
  "wrong-chain",
  "no-funds",
  "no-deployer",
  "fees",
  "false-inbox",
  "lost-handover",
  "refused",
  "stalled",
  "frozen",
] as const;

export type RelayerReason = (typeof RELAYER_REASONS)[number];

export class RelayerError extends Error {
  readonly reason: RelayerReason;

  constructor(reason: RelayerReason, detail: string) {
    super(detail);
    this.reason = reason;
  }
}

/** Gives `reason` to an error that has none yet. */
export const errorOf = (reason: RelayerReason, error: unknown): RelayerError =>
  error instanceof RelayerError ? error : new RelayerError(reason, messageOf(error));
