/**
 * The account's latest transactions, newest first. All tabs that use the account share the stored list, so each change starts
 * from that list. A tab adds only the stages that it has read.
 */
import type { Hex } from "ox/Hex";
import type { Kept, Keyring } from "./keyring";
import type { Sent } from "./stages";

export interface SentList {
  /** Shows the stored list, and returns it. */
  read(): readonly Sent[];
  add(sent: Sent): Hex;
  /** Stores an envelope that the validator does not have yet. This tab shows it only after `add`. */
  reserve(sent: Sent): void;
  /** Undoes `reserve`. */
  cancel(hash: Hex): void;
}

interface Shown {
  getState(): { readonly sent: readonly Sent[] };
  setState(state: { readonly sent: readonly Sent[] }): void;
}

const SENT_MAX = 8;

export function createSentList(keyring: Keyring, name: () => string, shown: Shown): SentList {
  const reserved = new Set<Hex>();
  const keep = (sent: Kept["sent"]) => keyring.keep({ name: name(), sent: sent.slice(0, SENT_MAX) });
  const put = ({ stage, ...added }: Sent) =>
    keep([added, ...keyring.stored().sent.filter(({ hash }) => hash !== added.hash)]);

  function read(known = shown.getState().sent): readonly Sent[] {
    const sent = keyring.stored().sent.flatMap((kept): Sent | [] => {
      const before = known.find(({ hash }) => hash === kept.hash);
      if (reserved.has(kept.hash)) return before ?? [];
      return before !== undefined && before.envelope === kept.envelope
        ? before
        : { ...kept, stage: { type: "unread" } };
    });
    shown.setState({ sent });
    return sent;
  }

  return {
    read,
    add(sent) {
      reserved.delete(sent.hash);
      put(sent);
      read([sent, ...shown.getState().sent]);
      return sent.hash;
    },
    reserve(sent) {
      reserved.add(sent.hash);
      put(sent);
    },
    cancel(hash) {
      keep(read().map(({ stage, ...kept }) => kept));
      reserved.delete(hash);
    },
  };
}
