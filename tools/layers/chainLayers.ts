/** The rows of layers.ts for deriving, storing and running an Ethereum chain. */
import type { Layer } from "./protocolLayers";

export const CHAIN_LAYERS = {
  "extras/ethereum/chain": {
    what: "derives an Ethereum chain from one namespace of a table, and stores it",
    program: "worker",
    folders: ["base", "protocol/crypto", "protocol/chain", "protocol/envelope", "evm/settlement", "evm/engine"],
    // viem signs transactions in the folder `testing`.
    packages: ["ox", "viem"],
  },
  "extras/ethereum/snapshot": {
    what: "a certified state as pieces that are checked one by one: reading, loading, and the file",
    program: "worker",
    folders: ["base", "protocol/crypto", "protocol/chain", "evm/engine", "evm/certificates", "evm/chain"],
    packages: ["ox"],
  },
  "extras/ethereum/executor": {
    what: "what a node decides about its Ethereum chain: executing, voting, serving and loading snapshots, pruning",
    program: "worker",
    folders: [
      "base",
      "protocol/crypto",
      "protocol/chain",
      "port",
      "evm/settlement",
      "evm/engine",
      "evm/certificates",
      "evm/chain",
      "evm/snapshot",
    ],
    packages: ["ox"],
  },
} as const satisfies Readonly<Record<string, Layer>>;
