/** The header of a trace that this page writes. */

import type { TraceFile, TraceHeader } from "@/lib/trace/traceFile";
import type { Session } from "@/lib/validator/session/session";

/** The fields of a tab that say where its trace comes from. */
export interface TraceSource {
  readonly session: Session;
  readonly roomCode: string;
  readonly replay?: { readonly file: TraceFile };
}

export function headerOf({ session, roomCode, replay }: TraceSource): TraceHeader {
  if (replay?.file.of.type === "tab") return replay.file.of;
  const { record, networkId, view } = session.store.getState();
  return { networkId, genesis: record?.genesis ?? null, roomCode, seat: view.seat, exportedAtMs: Date.now() };
}
