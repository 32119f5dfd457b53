import type { Certificate, Fork } from "@/lib/protocol/chain/certificate";
import type { Evidence } from "@/lib/protocol/chain/evidence";
import type { Height, NetworkId, TxId } from "@/lib/protocol/chain/ids";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { Revival } from "@/lib/protocol/chain/standing";
import type { ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import type { SlotMessage } from "@/lib/protocol/chain/votes";
import type { Candidate, FinalBlock, Kept } from "./blocks";
import type { StoredRequests } from "./requests";
import type { PoolEntry } from "./writes";

export interface ChainImage {
  /** False if own votes may be missing: the creation was incomplete, a record is damaged, or `forgot` is set. */
  readonly intact: boolean;
  readonly signedGenesis: SignedGenesis | null;
  /** −1 if none was ever acknowledged. */
  readonly promisedAttempt: number;
  /** The network acknowledged with that attempt; null if unknown, as in a store written before this member existed. */
  readonly promisedNetwork: NetworkId | null;
  readonly voteFloor: Height;
  /** The last final block without its body; null at height 0. */
  readonly tip: FinalBlock | null;
  readonly kept: Kept;
  /** The height of the newest adopted anchor (P22). Absent if there is none, or if release 1.1.0 adopted it. */
  readonly anchor?: Height;
  /** The set changes up to this height may be forged, so no link names them (P34). Absent if no anchor has set it. */
  readonly unconfirmed?: Height;
  readonly slots: readonly SlotMessage[];
  readonly certificates: readonly Certificate[];
  readonly candidates: readonly Candidate[];
  /** Every set after the genesis' own, in order. */
  readonly sets: readonly ValidatorSet[];
  /** In the order of submission. */
  readonly pool: readonly PoolEntry[];
  /** Set if accepted transactions are missing from `pool`, because their record is damaged. */
  readonly isPoolDamaged?: true;
  /** The own transactions that expired, oldest first (P19). Absent if there are none. */
  readonly expired?: readonly TxId[];
  readonly revival?: Revival;
  readonly requests?: StoredRequests;
  /** P24: the fork at which the validator has halted. */
  readonly fork?: Fork;
  readonly evidence: readonly Evidence[];
}
