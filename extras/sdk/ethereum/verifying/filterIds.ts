/** What the transport knows about verified filters before it has loaded their code. */

/** The beginning of each ID. The IDs of a gateway begin with 0x1. */
export const OWN_FILTER = "0xf117e400";

/** geth's text. */
export const FILTER_NOT_FOUND = "filter not found";
