/** Creates a new table with the settings of this one, and offers it to the other members. The old table does not change. */
import { messageOf } from "@/lib/base/messageOf";
import { ROOM_SEATS_MAX } from "@/lib/network/signaling/fields";
import { isMarkedOpen } from "@/lib/network/signaling/listedTable";
import { createHostedRoom } from "@/lib/page/state/joining/createTable";
import { type Browser, exchangeOffers } from "@/lib/page/state/joining/offers";
import { rememberStarter } from "@/lib/page/state/joining/starter";
import type { PageSession, PageState } from "@/lib/page/state/pageSession";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";
import { EVM_DRIFT_MS_MAX } from "@/lib/protocol/chain/harm";
import { CHANGE_BYTES_MIN, DEDUP_WINDOW, type Params, validateParams } from "@/lib/protocol/chain/params";
import type { TableView } from "@/lib/trace/trace";

/**
 * Resolves to the room code to go to. That is another validator's if it has started over at the same time.
 * @throws Error with a sentence for the user
 */
export async function startOver(browser: Browser, session: PageSession): Promise<string> {
  const state = session.store.getState();
  if (state.view.table === null) throw new Error("The table has not started yet.");
  const created = await createHostedRoom((...asked) => browser.fetch(...asked), requestLike(state.view.table, state));
  if (!created.ok) throw new Error(`${created.error.title}: ${created.error.detail}`);
  const { code, starter } = created.value;
  rememberStarter(code, starter);
  await exchangeOffers(browser, session.store, await session.signOffer?.(code)).catch((cause: unknown) => {
    throw new Error(`The server did not take the offer: ${messageOf(cause)}`);
  });
  return session.store.getState().offer?.code ?? code;
}

/** The body of `POST /api/rooms`. The new table also has seats for the newcomers that are waiting. */
export function requestLike(
  { name, roomCode, params, n }: TableView,
  { members, room, record }: Pick<PageState, "members" | "room" | "record">,
): Readonly<Record<string, unknown>> {
  const wanted = Math.min(
    ROOM_SEATS_MAX,
    members.filter(({ role, practice }) => role !== "observer" && !practice).length,
  );
  // Every visitor of the old link can read the offer, and a seat would let that visitor read and submit.
  const isPrivate = params.readers !== undefined || params.submitters !== undefined;
  return {
    // The server names an unnamed table after its own code.
    ...(!name.includes(roomCode) && { name }),
    seats: wanted > n && validateParams(params, wanted) === undefined ? wanted : n,
    params: paramsLike(params),
    ...(record !== null && isMarkedOpen(record) && { api: true }),
    ...((isPrivate || room?.byInvitation) && { byInvitation: true }),
  };
}

/** The server creates genesis version 3 and the second Ethereum rules, whose limits an older table may not meet. */
function paramsLike({ maxLogSize, dedupWindow, evm, ...params }: Params): Partial<Params> {
  // The second rules have a smaller default window.
  const hasOldDefault = evm !== undefined && evm.rules === undefined && dedupWindow === DEDUP_WINDOW;
  return {
    ...params,
    maxTxBytes: Math.max(params.maxTxBytes, CHANGE_BYTES_MIN),
    maxBlockBytes: Math.max(params.maxBlockBytes, CHANGE_BYTES_MIN),
    ...(!hasOldDefault && { dedupWindow }),
    ...(evm && { evm: emptyChainLike(evm), maxDriftMs: Math.min(params.maxDriftMs, EVM_DRIFT_MS_MAX) }),
  };
}

/**
 * A page has neither the carried state nor the pieces of the first state that the old genesis names. The new chain derives
 * its own ID, so that no transaction of the old chain can be replayed on it.
 */
function emptyChainLike({ carriedFrom, rules, ...evm }: EvmParams): EvmParams {
  if (rules === undefined) return evm;
  const { alloc, ...others } = rules;
  return { ...evm, rules: { ...others, chainId: 0 } };
}
