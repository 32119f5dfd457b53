/** The rows of layers.ts for the bridge to a Layer 1. extras/bridge may import extras/ethereum, but extras/ethereum never imports extras/bridge. */
import type { Layer } from "./protocolLayers";

/** Of extras/ethereum, these need only the types in extras/ethereum/settlement. */
export const BRIDGE_FORMAT_LAYERS = {
  "extras/bridge/format": {
    what: "deposits, outputs and the seats' messages: their bytes and hashes",
    program: "worker",
    folders: ["base", "protocol/crypto", "protocol/chain", "evm/settlement"],
    packages: ["ox"],
  },
  "extras/bridge/portal": {
    what: "the contracts of the bridge, and the portal's address",
    program: "worker",
    folders: ["base", "bridge/format"],
    packages: ["ox"],
    tests: ["tools"],
  },
  "extras/bridge/l1": {
    what: "calls a Layer 1, and reads the portal",
    program: "worker",
    folders: ["base", "bridge/format", "bridge/portal"],
    packages: ["ox"],
    tests: ["evm/chain/testing", "evm/rpc/testing"],
  },
  "extras/bridge/user": {
    what: "a user's transactions: deposit, withdraw, freeze, escape and refund",
    program: "worker",
    folders: ["base", "bridge/format", "bridge/portal", "bridge/l1"],
    packages: ["ox"],
  },
  "extras/bridge/relayer": {
    what: "deploys the portal, and submits certified outputs to it",
    program: "worker",
    folders: ["base", "bridge/format", "bridge/portal", "bridge/l1", "bridge/user"],
    packages: ["ox"],
    tests: ["tools", "port", "bridge/seat"],
  },
} as const satisfies Readonly<Record<string, Layer>>;

export const BRIDGE_NODE_LAYERS = {
  "extras/bridge/chain": {
    what: "what the derivation of a chain with a Layer 1 adds: committee, deposits and outputs",
    program: "worker",
    folders: [
      "base",
      "protocol/crypto",
      "protocol/chain",
      "bridge/format",
      "bridge/portal",
      "evm/engine",
      "evm/certificates",
      "evm/chain",
      "evm/executor",
    ],
    packages: ["ox"],
  },
} as const satisfies Readonly<Record<string, Layer>>;

/** These run next to a chain's worker, or in it. */
export const BRIDGE_HOST_LAYERS = {
  "extras/bridge/seat": {
    what: "what a seat does for the bridge: binds its key, reports the Layer 1, and votes for outputs",
    program: "worker",
    folders: ["base", "protocol/chain", "port", "bridge/format", "bridge/l1", "evm/certificates", "evm/host"],
    packages: ["ox"],
    tests: ["bridge/chain"],
  },
  "extras/bridge/host": {
    what: "what a host hands to a chain: the bridge's rules and the seats' agent, loaded only with a Layer 1",
    program: "worker",
    folders: ["bridge/chain", "bridge/seat", "evm/engine", "evm/chain", "evm/host"],
    packages: [],
  },
  "extras/bridge/practice": {
    what: "the practice Layer 1: an Ethereum chain that orders each transaction at once",
    program: "worker",
    folders: ["base", "protocol/chain", "bridge/format", "evm/chain", "evm/rpc", "evm/development", "evm/host"],
    packages: [],
  },
} as const satisfies Readonly<Record<string, Layer>>;
