/** The types and helpers for the checks that every store must pass (contract.ts), and for the stores under test. */
import type { Slot } from "@/lib/protocol/chain/votes";
import type { Store } from "@/lib/validator/storage/store";

export interface Check {
  /** The name of the check, worded to complete the sentence "A store …". */
  readonly sentence: string;
  run(subject: Subject): Promise<void>;
}

/** A store implementation under test. */
export interface Subject {
  readonly kind: string;
  /** True if only one store at a time can open the data. */
  readonly exclusive: boolean;
  /** Creates a seat. Its identity is derived from the name, so that two seats never share data. */
  create(name: string): Promise<Place>;
}

/** One seat's store, with the operations by which a check crashes, reopens, damages or deletes it. */
export interface Place {
  readonly store: Store;
  /** Simulates a crash, and opens a new store on the data that was durable. */
  crash(): Promise<Store>;
  /** Opens a second store on the same data. */
  second(): Promise<Store>;
  /** Damages the record of a slot, and opens the store again. */
  damage(slot: Slot): Promise<Store>;
  /** Deletes the seat. */
  remove(): Promise<void>;
}

/** The body of a check. It receives a seat that no other check uses. */
export type WithPlace = (place: Place, subject: Subject) => Promise<void>;

let seats = 0;

/** Defines a check that runs on a new seat, and deletes the seat afterwards. */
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

/** Runs `look` on the store, and again after a crash; resolves to the reopened store. */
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
