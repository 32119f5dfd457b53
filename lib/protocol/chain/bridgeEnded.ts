/** The refusal of every way to send to an Ethereum chain whose portal is frozen. A freeze is permanent, so no retry helps. */
export const CHAIN_ENDED = {
  code: "chain-ended",
  detail: "the portal is frozen, so this chain has ended; escape on the Layer 1",
} as const;
