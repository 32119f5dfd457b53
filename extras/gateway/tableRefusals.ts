/** Turns the faults of a table and of its observer into the refusals of the HTTP API. */
import { NO_OBSERVER, OBSERVER_DOWN, type Observer } from "./observer";
import { type ApiRefusal, isApiCode, refuse } from "./problems";

export interface ObservedTable {
  readonly room: string;
  readonly observer: Observer;
  failures(): { readonly halted: boolean };
}

/** After about a block's time there may be room again. */
const RETRY_AFTER_MS = 1_000;

/** Why the table takes no transactions and can't tell of pending ones; undefined if it may be asked. */
export const observerRefusal = (table: ObservedTable): ApiRefusal | undefined =>
  haltedRefusal(table) ?? unobservedRefusal(table);

export function unobservedRefusal({ observer }: ObservedTable): ApiRefusal | undefined {
  const later = { retryAfterMs: RETRY_AFTER_MS };
  if (observer.error() !== null) return refuse("table-down", OBSERVER_DOWN, later);
  return observer.isInRoom() ? undefined : refuse("server-full", NO_OBSERVER, later);
}

export const haltedRefusal = ({ room, failures }: ObservedTable): ApiRefusal | undefined =>
  failures().halted ? refuse("halted", `table ${room} has two final blocks at the same height`) : undefined;

/** For a table without a genesis: why the gateway cannot get one, if its link is the cause. */
export const wrongLinkRefusal = ({ room, observer }: ObservedTable): ApiRefusal | undefined =>
  observer.isInWrongRoom()
    ? refuse(
        "table-down",
        `room ${room} does not have the network ID that the gateway's link names; the operator must correct the link in --room`,
      )
    : undefined;

/** Why the validator did not answer, in the codes of this interface. @throws what is no refusal of a validator */
export function refusalOf(error: unknown): ApiRefusal {
  if (!(error instanceof Error && "code" in error)) throw error;
  return refusalWith(String(error.code), error.message);
}

export function refusalWith(code: string, detail: string): ApiRefusal {
  if (isApiCode(code)) return refuse(code, detail, code === "pool-full" ? { retryAfterMs: RETRY_AFTER_MS } : {});
  return refuse("not-ready", `${code}: ${detail}`, { retryAfterMs: RETRY_AFTER_MS });
}
