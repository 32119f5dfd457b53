/** The terms of the protocol, each explained plainly and technically. */
export interface Term {
  readonly word: string;
  /** For readers who do not know consensus protocols. */
  readonly plain: string;
  /** For readers who know consensus protocols: the standard term, and the exact rule with its id. */
  readonly technical: string;
}

export const GLOSSARY: readonly Term[] = [
  {
    word: "Seat",
    plain: "A validator's numbered place at the table. Each seat has one vote, usually cast by a browser tab.",
    technical: "Index in the validator set of a height, from 0. A signing key and a VRF key each (P1).",
  },
  {
    word: "Quorum",
    plain: "Enough seats that any two such groups share an honest validator, as long as at most f are dishonest.",
    technical: "q = ⌊2n/3⌋ + 1 distinct seats, f = ⌊(n − 1)/3⌋; exact integers (P2).",
  },
  {
    word: "Height and round",
    plain: "The height is the number of the block being decided. Each attempt to decide it is a round.",
    technical: "Views within a height. Rounds move by certificates, never by comparing wall clocks (P11, P14).",
  },
  {
    word: "Clearing",
    plain: "A short wait at the start of a round, so that slower validators can catch up.",
    technical: "For clearingMs no commitment or proposal is sent or processed; early ones are held (P14).",
  },
  {
    word: "Commitment",
    plain:
      "The seat whose turn it is publishes a random number that it cannot choose and that every validator can verify.",
    technical:
      "The committing seat’s VRF proof over (network, height, round, seed): leader-election VRF, RFC 9381 (P3 – P5).",
  },
  {
    word: "The draw",
    plain: "The random number is divided by the number of seats, and the remainder selects the proposer.",
    technical:
      "β mod n over the 64-byte output; `whitepaper` mode takes mod (n − 1), which never draws the last seat (P6).",
  },
  {
    word: "Proposal",
    plain: "The proposer's block: which transactions come next, and in which order.",
    technical:
      "(height, round, blockId, carriedFrom) signed by the drawn seat; bodies and certificates are attached (P7).",
  },
  {
    word: "Attestation",
    plain: "A vote that says: I checked this block, and I attest no other block in this round.",
    technical: "First phase: prevote, notarize. A quorum is an attestation certificate, a QC (P8).",
  },
  {
    word: "Finality vote",
    plain:
      "A vote that says: I have seen a quorum attest this block. A quorum of these votes in one round makes the block final.",
    technical: "Second phase: precommit, finalize. Excludes a nullify vote in the same round (P9, P12, P16).",
  },
  {
    word: "Idle mode",
    plain:
      "After a minute with nothing to order the table makes only one empty block a minute. A new transaction ends idle mode.",
    technical:
      "In round 0 the idle wait and the deadline are extended. Status messages make all validators switch at the same height (P13, P14).",
  },
  {
    word: "Giving up a round",
    plain:
      "If a round times out, the seats vote to give it up, each with a reason, and try again with a new draw. A round is skipped if they do not wait, because its committer or proposer has stopped voting.",
    technical: "Nullify vote with a signed reason; a quorum is a nullification certificate: timeout vote, TC (P10).",
  },
  {
    word: "Carried block",
    plain:
      "A block that was attested but not finalized in time is proposed again. Another block may replace it only if a quorum voted to give up its round.",
    technical: "Re-proposal of the block of the highest known attestation certificate, same bytes (P7).",
  },
  {
    word: "Certificate",
    plain: "The signatures of a quorum. A client can verify them without trusting the sender.",
    technical: "Kind, height, round, blockId, n-bit map and exactly the marked signatures, at least q (P26).",
  },
  {
    word: "Final with a later block",
    plain:
      "When a final block builds on an earlier block, the earlier one is final too, because the later one contains its hash.",
    technical:
      "Final by descent: verified ancestors of a certified block; sync checks links, bodies, log root and duplicates (P22).",
  },
  {
    word: "The log and its root",
    plain:
      "The list of all ordered transactions, summarized by one hash. A short proof shows that your transaction is in it.",
    technical: "Append-only Merkle tree of transaction ids, RFC 9162; size and root are in every header (P21).",
  },
  {
    word: "Withholding",
    plain: "A seat can miss its turn. This costs one round, and the page counts it.",
    technical: "At most one bit of bias for each controlled seat and round, and it costs the round (P3).",
  },
  {
    word: "Front-running",
    plain:
      "A proposer reads a pending transaction and puts its own before it. By proposing late, it collects more transactions to do this to.",
    technical:
      "Any order within a valid block is attested (P20). The Validators view shows each seat's proposal delay.",
  },
  {
    word: "Sealed transaction",
    plain:
      "A transaction that stays encrypted until its place is final. The validators then publish their shares of the key, and every reader can open it.",
    technical:
      "An envelope with one encrypted key share per seat (P37). Seats answer after finality (P38), and f + 1 shares open it (P39).",
  },
  {
    word: "Evidence",
    plain: "If a seat signs two conflicting messages, the two signatures together prove it.",
    technical: "Two signed values in one slot. No slashing: the seat is named. Honest seats produce none (P18).",
  },
];

/** The manual's page that compares Roundtable with the whitepaper. */
export const PAPER_COMPARISON = "/docs/specification/whitepaper";

/** The whitepaper's terms. `here` is what the page calls each. */
export const PAPER_TERMS = [
  {
    word: "committing_validator",
    here: "Committer",
    meaning: "The seat whose turn it is to publish the round's random number (P4).",
  },
  {
    word: "proposing_validator",
    here: "Proposer",
    meaning: "The seat that the random number draws to build the block (P6).",
  },
  {
    word: "signature threshold",
    here: "Quorum",
    meaning:
      "More than two thirds of the seats (P2). A block needs a quorum of attestations, and then one of finality votes.",
  },
  {
    word: "synchronization loop",
    here: "Catching up",
    meaning: "A validator that is behind fetches the missing blocks from its peers, and verifies them (P22).",
  },
] as const;
