/**
 * The store of seats that identity.ts needs: databases of a browser (browserSeats.ts) or folders of a machine
 * (extras/headless/folder.ts). A seat has a name, and one worker at a time has it open.
 */
import type { Bytes } from "@/lib/base/bytes";
import type { Identity, Store } from "@/lib/validator/storage/store";

export interface Seats {
  /** WebCrypto whose keys can be stored here; undefined where only raw bytes can be. */
  readonly subtle: SubtleCrypto | undefined;
  /**
   * Set for the files of a process, which an operator can repair. A locked store is waited for, and neither a new store nor
   * memory takes the place of a store that does not open.
   */
  readonly isOfProcess?: true;
  /**
   * P36: the secret keys of a key file. The seat is named after them and signs with them. Its store holds unused random
   * keys instead, so that the secrets never reach the data folder.
   */
  readonly keyFile?: { readonly secretKey: Bytes; readonly vrfSecret: Bytes };
  nameOf(roomCode: string, publicKey: Bytes): string;
  /** Names of the room's seats. */
  list(roomCode: string): Promise<readonly string[]>;
  /** @throws StorageError `lost`, `blocked`, `quota`, `failed` */
  open(name: string): Promise<Store>;
  /** Creates a seat. @throws StorageError `conflict`, `blocked`, `quota`, `failed` */
  create(identity: Identity, publicKey: Bytes): Promise<Store>;
  /**
   * P32: erases the signing key of a seat that was given to somebody else. Its store stays, and is an observer's from then
   * on. Absent where nothing outlives the process.
   */
  readonly retire?: (name: string) => Promise<void>;
  /** Locks the seat until the returned function is called, or the worker ends; null if another one keeps it locked. */
  hold(name: string, waitMs: number): Promise<(() => void) | null>;
}
