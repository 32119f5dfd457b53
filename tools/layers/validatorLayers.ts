/** The rows of layers.ts for `lib/validator`. */
import type { Layer } from "./protocolLayers";

/** What every part of the state machine may import. */
const PURE = [
  "base",
  "protocol/merkle",
  "protocol/chain",
  "protocol/envelope",
  "protocol/consensus",
  "protocol/wire",
  "protocol/mempool",
  "protocol/sync",
  "protocol/gossip",
  "validator/records",
] as const;

/** Tests of the state machine and of recordings run whole validators. */
const WHOLE = ["validator/runtime"] as const;

/** A subfolder of the state machine. It may import the subfolders that are named, and never the files above it. */
const part = (what: string, ...below: readonly string[]): Layer => ({
  what,
  program: "core",
  folders: [...PURE, ...below.map((name) => `validator/machine/${name}`)],
  packages: [],
  tests: WHOLE,
});

/** Keyed by folder, lowest first. */
export const VALIDATOR_LAYERS = {
  "lib/validator/records": {
    what: "the types of stored data, shared by the state machine and the stores",
    program: "core",
    folders: ["base", "protocol/chain"],
    packages: [],
  },
  "lib/validator/storage": {
    what: "the durable store: one interface, in IndexedDB, in memory and on any key-value engine",
    program: "worker",
    folders: ["base", "protocol/crypto", "protocol/merkle", "protocol/chain", "protocol/wire", "validator/records"],
    packages: ["idb"],
  },
  "lib/validator/machine": part("the validator as a pure state machine: an input goes in, effects come out"),
  "lib/validator/machine/state": part("the machine's state, inputs and effects"),
  "lib/validator/machine/blocks": part("building and validating blocks", "state"),
  "lib/validator/machine/mempool": part("accepting and forwarding transactions", "state", "blocks"),
  "lib/validator/machine/membership": part("changes of the validator set", "state", "mempool"),
  "lib/validator/machine/sync": part(
    "extending the final chain: by a decision, by catching up, by backfill",
    "state",
    "blocks",
    "mempool",
    "membership",
  ),
  "lib/validator/machine/testing": {
    what: "a state machine with a store in memory, for tests",
    program: "worker",
    folders: [...PURE, "protocol/crypto", "validator/storage", "validator/machine"],
    packages: [],
  },
  "lib/validator/recording": {
    what: "the trace of a validator, and the recording and replay of its inputs",
    program: "worker",
    folders: [...PURE, "protocol/crypto", "trace", "port", "validator/storage", "validator/machine"],
    packages: [],
    tests: WHOLE,
  },
  "lib/validator/runtime": {
    what: "the I/O around the state machine: links, signatures, storage, timers",
    program: "worker",
    folders: [
      ...PURE,
      "protocol/crypto",
      "trace",
      "port",
      "validator/storage",
      "validator/machine",
      "validator/recording",
    ],
    packages: [],
  },
  "lib/validator/faults": {
    what: "faults that an honest validator can be told to have: the same in lab, simulator and browser tests",
    program: "worker",
    folders: [
      "base",
      "protocol/chain",
      "protocol/envelope",
      "protocol/wire",
      "protocol/consensus",
      "protocol/mempool",
      "protocol/gossip",
      "market",
      "trace",
      "port",
      "validator/records",
      "validator/machine",
      "validator/recording",
      "validator/runtime",
    ],
    packages: [],
  },
  "lib/validator/worker": {
    what: "the Web Worker that hosts a validator: keys, seat, lobby, restarts",
    program: "worker",
    folders: [
      "base",
      "protocol/crypto",
      "protocol/merkle",
      "protocol/chain",
      "protocol/envelope",
      "protocol/wire",
      "protocol/mempool",
      "trace",
      "port",
      "network/links",
      "validator/records",
      "validator/storage",
      "validator/machine",
      "validator/recording",
      "validator/runtime",
      "validator/faults",
    ],
    packages: [],
  },
  "lib/validator/session": {
    what: "one sitting at a table: worker, room and links put together, in a page or a process",
    program: "page",
    folders: [
      "base",
      "protocol/crypto",
      "protocol/chain",
      "protocol/envelope",
      "protocol/lightClient",
      "trace",
      "port",
      "network/signaling",
      "network/links",
    ],
    packages: ["zustand/vanilla"],
  },
  "lib/validator/headless": {
    what: "a validator without a browser: the same session on Node, with WebRTC, SQLite and a stream of its own",
    program: "page",
    folders: [
      "base",
      "protocol/crypto",
      "protocol/chain",
      "protocol/lightClient",
      "trace",
      "port",
      "network/signaling",
      "network/links",
      "validator/records",
      "validator/storage",
      "validator/worker",
      "validator/session",
    ],
    packages: ["zod", "@roamhq/wrtc", "libsql", "node:*"],
  },
} as const satisfies Readonly<Record<string, Layer>>;
