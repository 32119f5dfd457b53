/** P41: the operator's requests, as the store keeps them. */
import { codec, hexOf, listUpTo, literal, mapped, nullable, struct, u8, u64, union } from "@/lib/protocol/chain/codec";
import { type ChangeId, changeIdPart, type Height, type PublicKey, publicKeyPart } from "@/lib/protocol/chain/ids";
import { type TableChange, tableChangePart, type VouchScope } from "@/lib/protocol/chain/seatChange";
import {
  MOTIONS_MAX,
  type Motion,
  motionPart,
  type RevivalStanding,
  revivalStandingPart,
} from "@/lib/protocol/chain/standing";

export type Request =
  | { readonly type: "vouch"; readonly key: PublicKey; readonly scope: VouchScope }
  | { readonly type: "leave"; readonly successor: PublicKey | null }
  | { readonly type: "motion"; readonly motion: Motion }
  | ({ readonly type: "revive" } & RevivalStanding);

export interface StoredRequests {
  /** The `from` of the set to which the seat numbers refer. */
  readonly setFrom: Height;
  /** `expiresAtMs` is on the wall clock. */
  readonly items: readonly { readonly request: Request; readonly expiresAtMs: number }[];
  /** Written empty. Only its presence counts: it is absent if release 1.2.0 wrote the requests, which then need a migration. */
  readonly ignoringOlder?: readonly string[];
  /** Absent if only releases before 1.4.0 have written the requests. */
  readonly corrections?: Corrections;
}

/** A record of its own. It cannot become outdated, because a change names its set. */
interface Corrections {
  /** The amendments that this validator has signed, and that could still become final. */
  readonly signed: readonly TableChange[];
  readonly motions: readonly { readonly id: string; readonly corrects: readonly ChangeId[] }[];
}

/** A validator remembers this many of the amendments that it has signed under one set. */
export const SIGNED_MAX = 64;

/** A record of its own, which release 1.2.0 did not write. In a store that 1.2.0 has used last, it is older than the requests. */
type RequestNotes = Required<Pick<StoredRequests, "setFrom" | "ignoringOlder">>;

const [HANDOVER, ANY] = [254, 255];

const scopePart = mapped<number, VouchScope>(
  u8,
  (tag) => (tag === HANDOVER ? "handover" : tag === ANY ? "any" : tag),
  (scope) => (scope === "handover" ? HANDOVER : scope === "any" ? ANY : scope),
);

type Member<K> = Extract<Request, { type: K }>;

const requestPart = union<Request>({
  vouch: [1, struct<Member<"vouch">>({ type: literal("vouch"), key: publicKeyPart, scope: scopePart })],
  leave: [2, struct<Member<"leave">>({ type: literal("leave"), successor: nullable(publicKeyPart) })],
  motion: [3, struct<Member<"motion">>({ type: literal("motion"), motion: motionPart })],
  revive: [
    4,
    mapped<RevivalStanding, Member<"revive">>(
      revivalStandingPart,
      (standing) => ({ type: "revive", ...standing }),
      (request) => request,
    ),
  ],
});

export const requestsRecord = codec(
  "requests",
  struct<Pick<StoredRequests, "setFrom" | "items">>({
    setFrom: u64,
    items: listUpTo(64, struct<StoredRequests["items"][number]>({ request: requestPart, expiresAtMs: u64 })),
  }),
);

export const requestNotesRecord = codec(
  "request notes",
  struct<RequestNotes>({ setFrom: u64, ignoringOlder: listUpTo(MOTIONS_MAX, hexOf<string>(32)) }),
);

export const correctionsRecord = codec(
  "corrections",
  struct<Corrections>({
    signed: listUpTo(SIGNED_MAX, tableChangePart),
    motions: listUpTo(
      MOTIONS_MAX,
      struct<Corrections["motions"][number]>({ id: hexOf<string>(32), corrects: listUpTo(SIGNED_MAX, changeIdPart) }),
    ),
  }),
);

export const withNotes = (requests: StoredRequests, notes: RequestNotes | null): StoredRequests =>
  notes?.setFrom === requests.setFrom ? { ...requests, ...notes } : requests;
