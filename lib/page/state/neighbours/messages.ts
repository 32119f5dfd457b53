/**
 * What the tabs of one browser profile say to each other at a table, over a BroadcastChannel. Such tabs can read each other's
 * keys anyway, so they trust each other. No message of this kind crosses a network.
 */

import type { View } from "@/lib/trace/view";
import type { Question, ToNode } from "@/lib/validator/port/port";
import type { Self } from "@/lib/validator/session/state";

/** Tabs of two releases may be open at once, so a changed message needs another name. */
export const channelName = (roomCode: string): string => `roundtable/neighbours/1/${roomCode}`;

export interface Announced {
  /** The session's ID in the room. */
  readonly session: string;
  readonly purpose: Self["purpose"];
  /** The whole view only while a tab plays a scenario. Otherwise the seat with its set, the mode and the faults. */
  readonly view: Pick<View, "seat" | "mode" | "faults"> & Partial<View>;
  /** Asks the other pages to add `tip` to their views. */
  readonly wantsTips?: boolean;
}

export interface Announcement {
  readonly type: "seats";
  readonly from: string;
  readonly seats: readonly Announced[];
  readonly wantsViews: boolean;
  /** Asks every other page for its announcement. */
  readonly isNew: boolean;
}

export type Message =
  | Announcement
  | { readonly type: "post"; readonly session: string; readonly message: ToNode }
  | {
      readonly type: "ask";
      readonly session: string;
      readonly from: string;
      readonly id: number;
      readonly question: Question;
    }
  | { readonly type: "response"; readonly to: string; readonly id: number; readonly response: unknown }
  | {
      readonly type: "refusal";
      readonly to: string;
      readonly id: number;
      readonly code: string;
      readonly detail: string;
    };

export interface Channel {
  postMessage(message: Message): void;
  onmessage: ((event: MessageEvent<Message>) => void) | null;
  close(): void;
}
