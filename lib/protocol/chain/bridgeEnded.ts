/**
 * The error that every API returns for a transaction sent to an Ethereum chain whose portal (its bridge contract on
 * Layer 1) is frozen. A freeze is permanent, so a retry cannot succeed.
 */
export const CHAIN_ENDED = {
  code: "chain-ended",
  detail: "the portal is frozen, so this chain has ended; escape on the Layer 1",
} as const;
