/**
 * Chooses and opens the seat of this worker. A seat is a store with a key in it, and a lock tells others on this
 * machine that it is open. The lock only spares them the attempt: the store's compare-and-set is what prevents two
 * signers (P16). Where stores are kept is up to seats.ts.
 */
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { Validator } from "@/lib/protocol/chain/validatorSet";
import { vrfKey, vrfKeygen } from "@/lib/protocol/crypto/ecvrf";
import { publicKeyOf } from "@/lib/protocol/crypto/ed25519";
import { generateSigningKey, openSigningKey, type SigningKey } from "@/lib/protocol/crypto/signer";
import type { ObserverReason } from "@/lib/trace/trace";
import type { StoreRequest } from "@/lib/validator/port/port";
import type { SeatKeys } from "@/lib/validator/runtime/messageVerifier";
import { isKeyRefused } from "@/lib/validator/storage/keyRefusal";
import { createMemoryStore } from "@/lib/validator/storage/memory";
import { type BootImage, type Identity, StorageError, type Store } from "@/lib/validator/storage/store";
import { emptyTables } from "@/lib/validator/storage/tables";
import { boot, createSearch, type Held, type Search, type SearchDeps } from "./search";
import { takeStranded } from "./stranded";

export interface Opened {
  readonly store: Store;
  readonly image: BootImage;
  /** Null for an observer. */
  readonly keys: SeatKeys | null;
  /** Of a store on disk. Unlike `keys`, it outlasts the seat. */
  readonly vrfSecret?: Bytes;
  readonly why: ObserverReason | null;
  readonly durable: boolean;
  /** The private key lies in the store as bytes that any script of the page's origin can read. */
  readonly isKeyReadable?: boolean;
  /** The keys come from a key file, so they may have signed with another store before (P36). */
  readonly isOfKeyFile?: boolean;
  /** Opens the same store again, after a failed write. */
  readonly reopen: () => Promise<{ readonly store: Store; readonly image: BootImage }>;
  readonly release: () => void;
  /** P32: erases the key of a seat that was given to somebody else. */
  readonly retire?: () => Promise<void>;
  /** Set if the seat was in use: resolves when its lock is released. */
  readonly seatFree?: Promise<void>;
}

export interface IdentityPlatform extends SearchDeps {
  readonly subtle: SubtleCrypto | undefined;
  /** Replaces a key's way of signing, if the platform has a faster one than WebCrypto. */
  readonly withSigning?: ((key: SigningKey) => SigningKey) | undefined;
  readonly nowMs: () => number;
}

/** After a reload, the old worker needs a moment to release its lock. */
const LOCK_WAIT_MS = 2_000;

/** The platform, and the search for one wish. */
interface Opening extends IdentityPlatform {
  readonly roomCode: string;
  readonly search: Search;
}

/**
 * @throws StorageError if the seat this tab had is gone or its database does not open, or if a process would have to start
 * an empty store beside one that does not open.
 */
export async function openIdentity(
  roomCode: string,
  storeRequest: StoreRequest,
  platform: IdentityPlatform,
): Promise<Opened> {
  const search = createSearch(roomCode, platform, platform.seats.isOfProcess === true || storeRequest.type !== "watch");
  const opened = await openWished(storeRequest, { ...platform, roomCode, search });
  search.report();
  if (opened.image.isPoolDamaged)
    platform.warn({
      code: "store-unreadable",
      detail: "a record of accepted transactions is damaged: submit them again",
    });
  return opened;
}

async function openWished(storeRequest: StoreRequest, opening: Opening): Promise<Opened> {
  const { seats, roomCode } = opening;
  if (seats.keyFile !== undefined && storeRequest.type !== "watch") {
    const publicKey = publicKeyOf(seats.keyFile.secretKey);
    const hasStore = (await seats.list(roomCode)).includes(seats.nameOf(roomCode, publicKey));
    if (!hasStore) return createNew("seat", opening);
    return openChosen({ type: "return", signingKey: toHex(publicKey) as PublicKey }, opening);
  }
  return openChosen(storeRequest, opening);
}

async function openChosen(storeRequest: StoreRequest, opening: Opening): Promise<Opened> {
  switch (storeRequest.type) {
    case "return": {
      const name = opening.seats.nameOf(opening.roomCode, fromHex(storeRequest.signingKey));
      const release = await opening.seats.hold(name, LOCK_WAIT_MS);
      if (release === null) return watchMeanwhile(name, opening);
      return openOwn(storeRequest.signingKey, release, opening);
    }
    case "only":
      return openOnly(storeRequest.request, opening);
    case "prefer":
      return (await openPreferred(storeRequest.keyStart, opening)) ?? openChosen(storeRequest.otherwise, opening);
    case "join":
      return (
        (await openFree(isSeated, opening)) ??
        (await openFree(isReader, opening)) ??
        (await openFree(lacksGenesis, opening)) ??
        (storeRequest.lobbyOpen ? createNew("seat", opening) : watch("no-seat", opening))
      );
    case "new":
      return createNew(storeRequest.purpose, opening);
    case "standIn":
      return (await openFree(isWaiting, opening)) ?? createNew("seat", opening);
    case "watch":
      return watch(storeRequest.why, opening);
  }
}

async function openOnly(request: StoreRequest, opening: Opening): Promise<Opened> {
  const lock = `roundtable/only/${opening.roomCode}`;
  const release = await opening.seats.hold(lock, LOCK_WAIT_MS);
  if (release === null) return watchMeanwhile(lock, opening);
  const opened = await openChosen(request, opening).catch((error) => {
    release();
    throw error;
  });
  return {
    ...opened,
    release() {
      opened.release();
      release();
    },
  };
}

async function openOwn(signingKey: PublicKey, release: () => void, opening: Opening): Promise<Opened> {
  const opened = await openExisting(opening.seats.nameOf(opening.roomCode, fromHex(signingKey)), release, opening);
  // P32: its key was erased when somebody else got the seat.
  const isReplaced = opened.keys === null && hadSeat(opened.image, signingKey);
  return isReplaced ? { ...opened, why: "replaced" } : opened;
}

/** Null if the store is missing, in use or damaged. The search for another store then reports what is wrong. */
async function openPreferred(keyStart: string, opening: Opening): Promise<Opened | null> {
  const { seats, roomCode } = opening;
  const keyIn = (name: string) => name.slice(name.lastIndexOf("/") + 1) as PublicKey;
  const name = (await seats.list(roomCode).catch(() => [])).find((it) => keyIn(it).startsWith(keyStart));
  if (name === undefined) return null;
  const release = await seats.hold(name, LOCK_WAIT_MS);
  return release === null ? null : openOwn(keyIn(name), release, opening).catch(() => null);
}

/** A seat of the started table. Preferred to all others, or its vote would be missing while its tab only watches. */
const isSeated = ({ image, ...opened }: Opened): boolean => {
  const { signingKey } = publicKeysOf(opened);
  return (
    image.identity.purpose === "seat" &&
    setsOf(image)
      .at(-1)
      ?.some((seat) => seat.signingKey === signingKey) === true
  );
};

/** A store that has asked for a seat at this table before, and never had one. */
const isWaiting = ({ image, ...opened }: Opened): boolean =>
  image.identity.purpose === "seat" && image.signedGenesis !== null && !hadSeat(image, publicKeysOf(opened).signingKey);

/** P42: a store whose key the table lists, and without which the tab would be turned away. */
function isReader(opened: Opened): boolean {
  const { sets, signedGenesis } = opened.image;
  const { readers, submitters = [] } = sets.at(-1)?.params ?? signedGenesis?.genesis.params ?? {};
  const { signingKey } = publicKeysOf(opened);
  return readers !== undefined && isWaiting(opened) && [...readers, ...submitters].some((key) => key === signingKey);
}

/** The validators of every set that this store knows of, the present one last. */
const setsOf = ({ signedGenesis, sets }: BootImage): readonly (readonly Validator[])[] =>
  signedGenesis === null ? [] : [signedGenesis.genesis.validators, ...sets.map(({ seats }) => seats)];

/** Whether a key had a seat at this table at any time. */
export const hadSeat = (image: BootImage, key: PublicKey | null): boolean =>
  setsOf(image).some((seats) => seats.some(({ signingKey }) => signingKey === key));

/** A seat whose table did not start while it was open. */
const lacksGenesis = ({ image }: Opened): boolean => image.identity.purpose === "seat" && image.signedGenesis === null;

const isObserver = ({ image }: Opened): boolean => image.identity.purpose === "observer";

/** An observer that has followed the table, and may have accepted transactions. */
const isFollowing = (opened: Opened): boolean => isObserver(opened) && opened.image.signedGenesis !== null;

/** A store of this room that no tab has open. */
async function openFree(fits: (opened: Opened) => boolean, opening: Opening): Promise<Opened | null> {
  for await (const held of opening.search.free()) {
    const opened = await closingOnError(held, () => withKeys(held, opening));
    if (fits(opened)) return withStranded(held, opened, opening);
    held.store.close();
    held.release();
  }
  return null;
}

async function openExisting(name: string, release: () => void, opening: Opening): Promise<Opened> {
  const { seats, search } = opening;
  const booted = await search
    .withRetries(name, () => boot(seats, name))
    .catch((error) => {
      release();
      throw error;
    });
  const held = { ...booted, name, release };
  return withStranded(held, await closingOnError(held, () => withKeys(held, opening)), opening);
}

/** A tab with a seat does not look: another tab that returns to its own store meanwhile would find it locked. */
async function withStranded(held: Held, opened: Opened, { seats, search }: Opening): Promise<Opened> {
  if (!seats.isOfProcess && !isObserver(opened)) return opened;
  const { isPoolDamaged } = opened.image;
  const image = await closingOnError(held, () => takeStranded(held.name, held, search));
  return { ...opened, image: isPoolDamaged ? { ...image, isPoolDamaged } : image };
}

const closingOnError = <T>({ store, release }: Held, attempt: () => Promise<T>): Promise<T> =>
  attempt().catch((error) => {
    store.close();
    release();
    throw error;
  });

async function withKeys({ name, store, image, release }: Held, platform: IdentityPlatform): Promise<Opened> {
  const { keyFile } = platform.seats;
  const { purpose } = image.identity;
  const { signingKey, vrfSecret }: Pick<Identity, "signingKey" | "vrfSecret"> =
    keyFile === undefined
      ? image.identity
      : { signingKey: { type: "raw", secretKey: keyFile.secretKey }, vrfSecret: keyFile.vrfSecret };
  const signing = await openSigningKey(signingKey, platform.subtle);
  if (!signing.ok) throw new StorageError("failed", `the key in ${name} cannot be loaded: ${signing.error.detail}`);
  const fastest = platform.withSigning?.(signing.value) ?? signing.value;
  const keys = purpose === "observer" ? null : { signing: fastest, vrf: vrfKey(vrfSecret), vrfSecret };
  return {
    store,
    image,
    keys,
    vrfSecret,
    why: keys === null ? "asked" : null,
    durable: true,
    isKeyReadable: keys !== null && signingKey.type === "raw" && keyFile === undefined,
    isOfKeyFile: keys !== null && keyFile !== undefined,
    reopen: () => boot(platform.seats, name),
    release,
    retire: async () => platform.seats.retire?.(name),
  };
}

/** With a non-extractable key, where the browser can store one. */
async function createNew(purpose: Identity["purpose"], opening: Opening): Promise<Opened> {
  const { subtle } = opening.seats;
  opening.search.refuseNew();
  try {
    return await createWith(subtle, purpose, opening);
  } catch (error) {
    if (subtle === undefined || !isKeyRefused(error)) throw error;
    return createWith(undefined, purpose, opening);
  }
}

async function createWith(
  subtle: SubtleCrypto | undefined,
  purpose: Identity["purpose"],
  opening: Opening,
): Promise<Opened> {
  const { seats, roomCode, search } = opening;
  const signing = await generateSigningKey(subtle);
  const identity: Identity = {
    roomCode,
    signingKey: signing.stored,
    vrfSecret: vrfKeygen(),
    purpose,
    createdAtMs: opening.nowMs(),
  };
  const keyFile = purpose === "observer" ? undefined : seats.keyFile;
  const publicKey = keyFile === undefined ? signing.publicKey : publicKeyOf(keyFile.secretKey);
  const name = seats.nameOf(roomCode, publicKey);
  const release = (await seats.hold(name, 0)) ?? (() => {});
  try {
    (await search.withRetries(name, () => seats.create(identity, publicKey))).close();
  } catch (error) {
    // An attempt that found the disk full may have created the store and only failed to open it.
    if (!(error instanceof StorageError && error.code === "conflict")) {
      release();
      throw error;
    }
  }
  return openExisting(name, release, opening);
}

/**
 * Watches until the seat is free: its lock is held by the worker from before a reload, or by the tab this is a copy of.
 */
async function watchMeanwhile(name: string, opening: Opening): Promise<Opened> {
  const opened = await watch("seat-in-use", opening);
  const held = opening.seats.hold(name, Number.POSITIVE_INFINITY);
  return { ...opened, seatFree: held.then((release) => release?.()) };
}

/** An observer stores the chain too, so that a reload need not fetch it again. A tab without storage keeps it in memory. */
async function watch(why: ObserverReason, opening: Opening): Promise<Opened> {
  try {
    const found = (await openFree(isFollowing, opening)) ?? (await openFree(isObserver, opening));
    return { ...(found ?? (await createNew("observer", opening))), why };
  } catch (error) {
    if (opening.seats.isOfProcess) throw error;
    return watchFromMemory(why, opening);
  }
}

async function watchFromMemory(why: ObserverReason, { roomCode, subtle, nowMs }: Opening): Promise<Opened> {
  const { stored } = await generateSigningKey(subtle);
  const tables = emptyTables({
    roomCode,
    signingKey: stored,
    vrfSecret: vrfKeygen(),
    purpose: "observer",
    createdAtMs: nowMs(),
  });
  const reopen = async () => {
    const store = createMemoryStore(tables);
    return { store, image: await store.boot() };
  };
  return { ...(await reopen()), keys: null, why, durable: false, reopen, release: () => {} };
}

export const publicKeysOf = ({
  keys,
}: Pick<Opened, "keys">): { readonly signingKey: PublicKey | null; readonly vrfKey: PublicKey | null } => ({
  signingKey: keys === null ? null : (toHex(keys.signing.publicKey) as PublicKey),
  vrfKey: keys === null ? null : (toHex(keys.vrf.publicKey) as PublicKey),
});
