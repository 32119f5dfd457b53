/** The rows of layers.ts for the bridge to a Layer 1. */
import type { Layer } from "./protocolLayers";

/** These need nothing of lib/evm. */
export const BRIDGE_FORMAT_LAYERS = {
  "lib/bridge/format": {
    what: "deposits, outputs and the seats' messages: their bytes and hashes",
    program: "worker",
    folders: ["base", "protocol/crypto", "protocol/chain"],
    packages: ["ox"],
  },
  "lib/bridge/portal": {
    what: "the contracts of the bridge, and the portal's address",
    program: "worker",
    folders: ["base", "bridge/format"],
    packages: ["ox"],
    tests: ["tools"],
  },
  "lib/bridge/l1": {
    what: "calls a Layer 1, and reads the portal",
    program: "worker",
    folders: ["base", "bridge/format", "bridge/portal"],
    packages: ["ox"],
    tests: ["evm/chain/testing", "evm/rpc/testing"],
  },
  "lib/bridge/user": {
    what: "a user's transactions: deposit, withdraw, freeze, escape and refund",
    program: "worker",
    folders: ["base", "bridge/format", "bridge/portal", "bridge/l1"],
    packages: ["ox"],
  },
  "lib/bridge/relay": {
    what: "deploys the portal, and submits certified outputs to it",
    program: "worker",
    folders: ["base", "bridge/format", "bridge/portal", "bridge/l1", "bridge/user"],
    packages: ["ox"],
    tests: ["tools", "port", "bridge/seat"],
  },
} as const satisfies Readonly<Record<string, Layer>>;

export const BRIDGE_NODE_LAYERS = {
  "lib/bridge/chain": {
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
  "lib/bridge/seat": {
    what: "what a seat does for the bridge: binds its key, reports the Layer 1, and votes for outputs",
    program: "worker",
    folders: ["base", "protocol/chain", "port", "bridge/format", "bridge/l1", "evm/certificates"],
    packages: ["ox"],
    tests: ["bridge/chain"],
  },
} as const satisfies Readonly<Record<string, Layer>>;
