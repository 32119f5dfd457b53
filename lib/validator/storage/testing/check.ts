/** How a check of the contract is written, and what it is run on. */
import type { Slot } from "@/lib/protocol/chain/votes";
import type { Store } from "@/lib/validator/storage/store";

export interface Check {
  /** Completes "A store …". */
  readonly sentence: string;
  run(subject: Subject): Promise<void>;
}

/** One kind of store. */
export interface Subject {
  readonly kind: string;
  /** True if only one store at a time can open the data. */
  readonly exclusive: boolean;
  /** Creates a seat. Its identity is derived from the name, so that two seats never share data. */
  create(name: string): Promise<Place>;
}

/** The data of one seat, and what can happen to it. */
export interface Place {
  readonly store: Store;
  /** Kills the process, and opens what is durable in a new one. */
  crash(): Promise<Store>;
  /** Opens a second store on the same data. */
  second(): Promise<Store>;
  /** Damages the record of a slot, and opens the store again. */
  damage(slot: Slot): Promise<Store>;
  /** Deletes the seat. */
  remove(): Promise<void>;
}

/** Runs one check on a seat of its own. */
export type WithPlace = (place: Place, subject: Subject) => Promise<void>;

let seats = 0;

/** A check on a fresh seat that is removed afterwards. */
export const check = (sentence: string, run: WithPlace): Check => ({
  sentence,
  async run(subject) {
    const place = await subject.create(`${sentence}/${seats++}`);
    try {
      await run(place, subject);
    } finally {
      await place.remove();
    }
  },
});

/** Runs `look` on the store, and again after a crash; resolves to the store opened after it. */
export async function beforeAndAfterCrash(
  store: Store,
  crash: Place["crash"],
  look: (store: Store) => Promise<void>,
): Promise<Store> {
  await look(store);
  const reopened = await crash();
  await look(reopened);
  return reopened;
}
