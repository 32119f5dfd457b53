/** The rows of layers.ts for the pure part: base and protocol, which know neither pages nor processes. */

/** Which type-checking program a folder's sources belong to: pure code, worker code, or everything that may see a page. */
type Program = "core" | "worker" | "page";

export interface Layer {
  /** One line: what it is. */
  readonly what: string;
  readonly program: Program;
  /** Folders under lib/ (or at the top level) that it may import besides itself; `lib` is all of lib. */
  readonly folders: readonly string[];
  /** npm packages and Node built-ins it may import; a trailing `*` stands for any ending. */
  readonly packages: readonly string[];
  /** Further folders that its tests may import, together with everything that those folders may import. */
  readonly tests?: readonly string[];
}

/** Keyed by folder, lowest first. */
export const PROTOCOL_LAYERS = {
  "lib/base": {
    what: "assertions, results, bytes, what people paste, the collections that everything uses",
    program: "core",
    folders: [],
    packages: ["@exodus/bytes", "@scure/base", "eventsource-parser"],
  },
  "lib/protocol/crypto": {
    what: "domain-separated hash, Ed25519 with one validity rule for all engines, ECVRF of RFC 9381, AES-GCM, HPKE, Shamir",
    program: "worker",
    folders: ["base"],
    packages: ["@noble/ciphers", "@noble/curves", "@noble/hashes"],
  },
  "lib/protocol/merkle": {
    what: "the RFC 9162 log: hasher, compact range, proofs, verification",
    program: "core",
    folders: ["base", "protocol/crypto"],
    packages: [],
  },
  "lib/protocol/chain": {
    what: "blocks, votes, certificates, genesis: their canonical bytes, ids and validity",
    program: "core",
    folders: ["base", "protocol/crypto", "protocol/merkle"],
    packages: ["@scure/base"],
  },
  "lib/protocol/envelope": {
    what: "sealed transactions: sealing an envelope, a validator's answer, the opening rule",
    program: "worker",
    folders: ["base", "protocol/crypto", "protocol/chain"],
    packages: [],
  },
  "lib/protocol/consensus": {
    what: "the voting rules as a pure state machine: state, input, effect, step",
    program: "core",
    folders: ["base", "protocol/chain"],
    packages: [],
  },
  "lib/protocol/wire": {
    what: "messages between validators: envelope, versions, limits",
    program: "core",
    folders: ["base", "protocol/chain"],
    packages: [],
  },
  "lib/protocol/mempool": {
    what: "transactions that wait, as a pure state machine",
    program: "core",
    folders: ["base", "protocol/chain"],
    packages: [],
  },
  "lib/protocol/sync": {
    what: "catching up, as a pure state machine",
    program: "core",
    folders: ["base", "protocol/chain", "protocol/wire"],
    packages: [],
  },
  "lib/protocol/gossip": {
    what: "who is asked for what, when and how often, as a pure state machine",
    program: "core",
    folders: ["base", "protocol/chain", "protocol/wire"],
    packages: [],
  },
  "lib/protocol/lightClient": {
    what: "verifies certificates, header chains, inclusion and consistency proofs; trusts nobody",
    program: "page",
    folders: ["base", "protocol/crypto", "protocol/merkle", "protocol/chain", "protocol/envelope"],
    packages: [],
  },
} as const satisfies Readonly<Record<string, Layer>>;
