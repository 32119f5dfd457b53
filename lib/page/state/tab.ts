/**
 * All of a page's state for its table: the session, the displayed view, the trace, own transactions and practice
 * validators. opening/openTab.ts assembles it for a live table. Components access it through useTab.ts.
 */

import type { StoreApi } from "zustand/vanilla";
import type { Result } from "@/lib/base/result";
import type { PoolMeter } from "@/lib/page/selectors/poolMeter";
import type { DisplayedView } from "@/lib/page/state/display/displayedView";
import type { Player } from "@/lib/page/state/history/player";
import type { RoundStepper } from "@/lib/page/state/history/roundStepper";
import type { Lab } from "@/lib/page/state/lab/lab";
import type { PauseRequests } from "@/lib/page/state/lab/pauseRequests";
import type { Practice } from "@/lib/page/state/lab/practice";
import type { BrowserSeats } from "@/lib/page/state/neighbours/neighbours";
import type { Load } from "@/lib/page/state/transactions/load";
import type { Payments } from "@/lib/page/state/transactions/payments";
import type { Accepted, Submissions } from "@/lib/page/state/transactions/submissions";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { History } from "@/lib/trace/history";
import type { Proof } from "@/lib/trace/proof";
import type { UserError } from "@/lib/trace/texts/userError";
import type { TraceFile } from "@/lib/trace/traceFile";
import type { TraceLog } from "@/lib/trace/traceLog";
import type { Checked } from "@/lib/validator/port/sandbox";
import type { Faults } from "@/lib/validator/session/faults";
import type { PageExtension, PageParts } from "./extension";
import type { PageSession } from "./pageSession";

/** An opened recording. */
export interface Replay {
  readonly file: TraceFile;
  /** The displayed perspective of the file. */
  readonly perspective: number;
  /** The state of its verification. */
  readonly proof: StoreApi<Proof>;
  /** Undefined if the file's recorded inputs do not contain the transaction. */
  transactionOf(id: TxId): Promise<Transaction | undefined>;
}

export interface Tab {
  readonly roomCode: string;
  readonly session: PageSession;
  readonly displayed: DisplayedView;
  readonly log: TraceLog;
  readonly history: History;
  /** Controls which moment is displayed. */
  readonly player: Player;
  /** Steps through one round. */
  readonly roundStepper: RoundStepper;
  readonly submissions: Submissions;
  readonly practice: Practice;
  /** The validators that this browser runs at the table. Absent in a sandbox and in a replay. */
  readonly browser?: BrowserSeats;
  readonly faults: Faults;
  readonly load: Load;
  /** Absent in a replay. */
  readonly payments?: Payments;
  readonly meter: PoolMeter;
  readonly lab: Lab;
  /** Absent in a sandbox and in a replay. */
  readonly pauseRequests?: PauseRequests;
  /** True for a sandbox: virtual time, worthless keys. */
  readonly isSandbox: boolean;
  /** Verifies a block of a sandbox, whose signatures are simulated. */
  readonly checkSimulated?: (block: BlockDetail) => Promise<Checked>;
  /** Set if a recording is displayed instead of a table. */
  readonly replay?: Replay;
  /** Set in a sandbox. `isStopped` is true while its clock stands still. */
  readonly simulation?: { isStopped(): boolean; subscribe(onChange: () => void): () => void; startOver(): void };
  readonly extensions: readonly PageExtension[];
  /** What the extensions add to the page at present. Absent in a sandbox and in a replay. */
  readonly parts?: StoreApi<readonly PageParts[]>;
  /** Submits a text as a transaction. A random salt makes equal texts different transactions (P19). */
  submit(text: string): Promise<Result<Accepted, UserError>>;
  close(): void;
}
