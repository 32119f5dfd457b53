/** What a faulty observer can do (faultyObservers.ts, falseRanges.ts). */
export const OBSERVER_FAULTS = [
  "forged seat changes",
  "flood of forged seat changes",
  "junk transactions",
  "false predecessors",
  "made-up seat requests",
  "unvouched seat request",
  "false height claims",
  "false invitations",
  "certificates of former validators",
  "inner certificates omitted",
  "inner certificates forged",
] as const;

export type ObserverFault = (typeof OBSERVER_FAULTS)[number];

/** What a client can do to an envelope (envelopeMakers.ts). */
export const MALFORMED_ENVELOPES = [
  "unreadable envelope",
  "envelope for another set",
  "envelope with a bad signature",
  "garbled slots",
  "slots with a wrong hash",
  "inconsistent slots",
  "slots with other randomness",
  "missing slot",
  "garbled ciphertext",
] as const;

export type Malformation = (typeof MALFORMED_ENVELOPES)[number];

/** What a liar proposes in place of a pending envelope, and how it lies in an answer (envelopeLies.ts). */
export const ALTERED_COPIES = [
  "copy with the proposer's slot changed",
  "copy under another one-time key",
  "copy with another salt",
  "copy in another namespace",
] as const;
export const FALSE_ANSWERS = [
  "withheld answer",
  "share falsely called unfit",
  "false share",
  "conflicting answers",
  "answer for another block",
  "answers for other seats",
] as const;

/** What a liar sends in the answers' namespace, also after it has lost its seat (envelopeJunk.ts). */
export const JUNK_ANSWERS = ["unsigned answer", "answer to a future block", "flood of answers"] as const;

/** What a lying executor sends in place of its votes or its pieces of a snapshot (ethereum/lies.ts). */
export const STATE_LIES = [
  "withheld vote",
  "vote for a wrong state",
  "votes for two states",
  "forged binding",
  "copied binding",
  "binding of another network",
  "false pieces",
  "slow pieces",
  "no pieces",
] as const;

export type StateLie = (typeof STATE_LIES)[number];

/** Every fault that the simulator injects, apart from the behaviours of liars (lib/validator/faults/catalogue.ts). */
export const FAULT_NAMES = [
  ...OBSERVER_FAULTS,
  "loss",
  "duplication",
  "reordering",
  "long delay",
  "bandwidth",
  "clog",
  "connection death",
  "partition in two",
  "partition of one",
  "partition of the next proposer",
  "partition with a bridge",
  "one-way partition",
  "crash",
  "crash between effects",
  "crash of the whole table",
  "pause",
  "slow processor",
  "wrong clock",
  "drifting clock",
  "late joiner",
  "second tab",
  "left for good",
  "long absence",
  "twin",
  "write in flight lost",
  "write in flight survived",
  "failed write",
  "full disk",
  "wipe",
  "restore from a key file",
  "rollback",
  "relaxed tail lost",
  "corrupt record",
  "outage",
  "damaged block record",
  "withheld response",
  "truncated response",
  "false block in a response",
  "false certificates in a response",
  "false outline",
  "absence for a window",
  "pause for a window",
  "link stalled for a window",
  "join after a window",
  "submission to two hosts",
  "resubmission",
  "crash around pruning",
  "crash around an anchor",
  "false anchor",
  "too recent anchor",
  "forged chain",
  "proposal at the window's edge",
  "unauthorised submission",
  ...MALFORMED_ENVELOPES,
  ...ALTERED_COPIES,
  ...FALSE_ANSWERS,
  ...JUNK_ANSWERS,
  "client in the answers' namespace",
  "late answer",
  "flood of envelopes",
  "more envelopes than sealedMax",
  "envelope in a change",
  "crash before answering",
  "withdrawn request",
  "false standing",
  "repeated messages",
  "boundary values",
  "replayed approvals",
  "message across a change",
  "liar gives up its seat",
  "false stamp",
  "hidden amendment",
  "lost store",
  "survivors cut off",
  "absence during a revival",
  "crash during a revival",
  "return from a lost branch",
  "replay of a lost branch",
  ...STATE_LIES,
  "state of former validators",
  "wrong execution",
  "crash at a write of an executor",
  "failing endpoint",
  "lagging endpoint",
  "reorg of the L1",
  "lying endpoint",
  "lost message of a seat",
  "replayed message of a seat",
  "message of a former member",
  "withheld vote for an output",
  "output of a lost chain",
  "freeze",
] as const;

export type FaultName = (typeof FAULT_NAMES)[number];
