/** The public types of `roundtable/browser`. `npm run docs` copies the docstrings into docs/reference/browser.md. */
import type { RoundtableError } from "@/lib/client/error";
import type { CallOptions, Payload, WatchOptions } from "@/lib/client/options";
import type { Receipt, Submitted } from "@/lib/client/values";

/** The options of `createTable`. */
export interface TableOptions {
  /** How many players can take a seat, from 1 to 64. The table starts when all are taken. Default: 4. */
  readonly seats?: number | undefined;
  /** The table's name in the dashboard, of at most 40 characters. */
  readonly name?: string | undefined;
}

/** The options of `joinTable`. */
export interface JoinOptions extends CallOptions {
  /** The player's name, of at most 40 characters. It is fixed when the table starts, and need not be unique. Default: "Player". */
  readonly name?: string | undefined;
  /** Set it to watch without taking a seat. Default: false. */
  readonly watch?: boolean | undefined;
  /** Set it to give each tab of this browser a seat, for development and tests. Default: false, so a second tab watches. */
  readonly seatPerTab?: boolean | undefined;
}

/** The holder of a seat. */
export interface Player {
  /** The seat's number, from 0. It changes only if a seat is removed. */
  readonly seat: number;
  /** The name that the player has chosen. It is the player's own text, so escape it. */
  readonly name: string;
  /** The seat's public key, which identifies the player. */
  readonly key: string;
}

/** An immutable snapshot of a table, as this tab sees it. */
export interface TableStatus {
  /** `lobby` until the table starts, `halted` if it has stopped for good, and `left` after `leave`. */
  readonly stage: "lobby" | "running" | "halted" | "left";
  /** This tab's seat, or null for a spectator. */
  readonly seat: number | null;
  /** True while this tab watches because another tab of this browser has the seat. It takes over when that one closes. */
  readonly isSecondTab: boolean;
  /** The seats that are taken, in their order. `isOnline` says whether this tab is in touch with the player. */
  readonly seats: readonly (Player & { readonly isOnline: boolean })[];
  /** In the lobby, the number of seats that are still free. Otherwise 0. */
  readonly freeSeats: number;
  /** True while more than two thirds of the seats are online. Without that, moves wait. */
  readonly hasQuorum: boolean;
  /** True while this tab is in touch with a player, and it and its replicas have every final block that it knows of. */
  readonly isCaughtUp: boolean;
  /** The table's link. Once the table has started, it includes the network ID, so store and share it again then. */
  readonly link: string;
  /** What is wrong at present, or null. The tab keeps trying if `error.retryable` is true. */
  readonly error: RoundtableError | null;
}

/** A final move, as `apply` gets it. Every tab gets the same values. */
export interface FinalMove<Move> {
  /** The player who has signed the move. */
  readonly author: Player;
  /** What the author has sent. A faulty player can send any JSON, so check it. */
  readonly move: Move;
  /** The ID of the move's transaction, for `waitForReceipt`. */
  readonly id: string;
  /** The height of the move's block. */
  readonly height: number;
  /** The block's time, in milliseconds since the Unix epoch. It is its proposer's clock, and later than the block before. */
  readonly timestampMs: number;
}

/** The options of `replicate`. */
export interface ReplicaOptions<State, Move> {
  /** An integer from 0 to 2^32 - 3, which separates these moves from others at the table. Default: 0. */
  readonly namespace?: number | undefined;
  /** The state before the first move: data that `structuredClone` can copy. */
  readonly initial: State;
  /**
   * Returns the state after a move. It must not change `state`, and must depend only on its arguments. If it throws, or returns
   * `undefined` or a promise, every tab skips the move.
   */
  readonly apply: (state: State, move: FinalMove<Move>) => State;
}

/** A state that every tab derives from the same moves. Its functions need no `this`. */
export interface Replica<State, Move> {
  /**
   * Returns the state after the moves that this tab has applied. It is current while `status().isCaughtUp` is true.
   * @example
   * const state = useSyncExternalStore(counter.subscribe, counter.state);
   */
  state(): State;
  /**
   * Calls the listener whenever the state has changed.
   * @example
   * counter.subscribe(() => render(counter.state()));
   * @returns A function that ends the subscription.
   */
  subscribe(listener: () => void): () => void;
  /**
   * Signs a move with this seat's key, submits it, and resolves when this tab has applied it. Without a quorum, the call waits.
   * Once the tab has stored the move, neither a reload nor the `signal` takes it back. Each call is a new move.
   * @example
   * const { id } = await counter.send("up");
   * @param move A value that `JSON.stringify` takes, nested at most 64 levels deep. `apply` gets the parsed text.
   * @param sealed Set it to hide the move until its place is final. The table needs 4 to 16 seats.
   * @returns `{ id, height }` of the move's transaction.
   * @throws `move-refused` if `apply` has thrown. `cause` is that exception, and `detail` its message.
   * @throws `no-seat` for a spectator, and `not-started` in the lobby.
   * @throws `void` if a sealed move could not be opened, or any error of `submit` and `submitSealed`.
   */
  send(
    move: Move,
    options?: { readonly sealed?: boolean } & CallOptions,
  ): Promise<{ readonly id: string; readonly height: number }>;
  /** Stops applying moves. `leave` stops all replicas of a table. */
  stop(): void;
}

/** This tab's validator at one table. Its functions need no `this`, and fail with a `RoundtableError`. */
export interface JoinedTable {
  /**
   * Returns the table's status. It is the same object until something in it changes.
   * @example
   * const status = useSyncExternalStore(table.subscribe, table.status);
   * @returns A `TableStatus`.
   */
  status(): TableStatus;
  /**
   * Calls the listener whenever the status has changed.
   * @returns A function that ends the subscription.
   */
  subscribe(listener: () => void): () => void;
  /**
   * Starts the table with the seats that are taken so far, and resolves when it takes moves. Does nothing if it has started.
   * @throws `not-starter` unless this browser has the first seat, and `not-started` if a player has dropped out meanwhile.
   */
  start(): Promise<void>;
  /**
   * Derives a state from the moves of one namespace, beginning with block 1. It can be called in the lobby.
   * @example
   * const counter = table.replicate({ initial: 0, apply: (sum, { move }) => sum + (move === "up" ? 1 : 0) });
   * @param options A `ReplicaOptions`.
   * @returns A `Replica`.
   */
  replicate<State, Move = unknown>(options: ReplicaOptions<State, Move>): Replica<State, Move>;
  /**
   * As the SDK's [`submit`](sdk.md#submit). It resolves when this tab has stored the transaction, which has no author.
   * @throws `not-started` in the lobby.
   */
  submit(payload: Payload, namespace?: number, salt?: Uint8Array, options?: CallOptions): Promise<Submitted>;
  /**
   * As the SDK's [`submitSealed`](sdk.md#submitsealed), but a call after a failed one makes a new envelope.
   * @throws `sealing-off` if the table has fewer than four seats, or more than 16.
   */
  submitSealed(payload: Payload, namespace?: number, salt?: Uint8Array, options?: CallOptions): Promise<Submitted>;
  /** As the SDK's [`waitForReceipt`](sdk.md#waitforreceipt), from this tab's own blocks. */
  waitForReceipt(wanted: { readonly id: string; readonly timeoutMs?: number } & CallOptions): Promise<Receipt>;
  /** As the SDK's [`watchNamespace`](sdk.md#watchnamespace), from this tab's own blocks. It can be called in the lobby. */
  watchNamespace(options: WatchOptions & { readonly namespace: number }): () => void;
  /**
   * Ends this object's calls, watches and replicas. The validator stops when every `joinTable` of this page has left.
   * The browser keeps the seat and its pending moves.
   */
  leave(): void;
}

/** The codes of all errors of `roundtable/browser`, each with its value of `retryable`. */
export interface BrowserCodes {
  /** An argument is invalid. */
  malformed: false;
  /** The server does not respond. Direct links between players keep working. */
  unreachable: true;
  /** The server's `API_ORIGINS` does not list this page's origin. */
  "foreign-origin": false;
  /** The server does not know the table. A player who has a seat brings it back by joining. */
  "unknown-table": false;
  /** The server has another table than the link names. */
  "wrong-network": false;
  /** The server or the table needs another release. */
  "wrong-version": false;
  /** This device's clock is too far off. */
  "clock-off": true;
  /** The server, the table or this validator is at a limit. */
  busy: true;
  /** The library's own files did not load. */
  "not-loaded": false;
  /** The browser did not start the validator's worker. */
  "no-worker": false;
  /** The browser stores nothing for this page, or has lost the seat's data. */
  storage: false;
  /** The disk is full. The validator goes on when there is space. */
  "storage-full": true;
  /** This tab has no link to a player, so its state may be old. */
  "no-peer": true;
  /** This tab has no seat. */
  "no-seat": false;
  /** The table is still in its lobby. */
  "not-started": true;
  /** Only the first seat can start the table early. */
  "not-starter": false;
  /** `leave` has been called. */
  left: false;
  /** `forgetTable`: a tab still has the table open. */
  "in-use": true;
  /** The table has two final blocks at one height, or this tab is on a lost branch. */
  halted: false;
  /** No peer has the blocks from height 1 on, so the state cannot be derived. */
  pruned: false;
  /** `apply` has thrown, so every tab has skipped the move. */
  "move-refused": false;
  /** The transaction exceeds the table's `maxTxBytes`. */
  oversize: false;
  /** The mempool has no room. */
  "pool-full": true;
  /** The table takes no further transactions, or none of this tab. */
  refused: false;
  /** The table takes no sealed transactions. */
  "sealing-off": false;
  /** This tab's newest block is too old to seal for its validators. Nothing was sent. */
  stale: true;
  /** A sealed move could not be opened. */
  void: false;
  /** A wait ran out of time. The transaction may still become final. */
  timeout: true;
  /** The call's `signal` has aborted. */
  aborted: false;
  /** An exception in `onBlock` has ended a watch. */
  "watch-failed": false;
  /** The validator has failed in another way, which `detail` names. */
  failed: false;
}
