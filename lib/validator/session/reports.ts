/** Handles the worker's reports other than the trace: acknowledgements of a draft, the start, failures. */

import { toHex } from "@/lib/base/bytes";
import type { SignatureHex } from "@/lib/network/signaling/fields";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import type { ActiveSession } from "./activeSession";
import type { Report } from "./node";
import { showStorageWarning, storageWarningIn } from "./storageWarning";
import { userErrorOf } from "./userError";

export async function onReport(
  active: ActiveSession,
  report: Exclude<Report, { type: "batch" | "events" | "tableFacts" | "fromExecutor" }>,
): Promise<void> {
  const { store, signaling, opened } = active;
  switch (report.type) {
    case "opened":
    case "seatFree":
      return; // Handled by the session (session.ts).
    case "acknowledged": {
      const { attempt, networkId, signature } = report;
      if (opened.signingKey === null) return;
      return signaling.acknowledge({
        attempt,
        networkId,
        seatKey: opened.signingKey,
        signature: toHex(signature) as SignatureHex,
      });
    }
    case "refused": {
      // After a refused draft comes another one; a refused record belongs to another table.
      if (report.what === "draft" && !active.isPinned) active.hasRefused = true;
      const code = report.what === "genesis" ? "wrong-network" : report.code;
      return store.setState({ trouble: userErrorOf(code, report.detail) });
    }
    case "started":
      return onStarted(active, report);
    case "warning":
      return showStorageWarning(store, report.warning);
    case "failed":
      return store.setState({ trouble: userErrorOf(report.code, report.detail) });
  }
}

/** Tells the room which network this tab follows. */
async function onStarted(
  active: ActiveSession,
  { record, networkId }: Extract<Report, { type: "started" }>,
): Promise<void> {
  const { store, signaling } = active;
  active.networkId = networkId as NetworkId;
  const trouble = storageWarningIn(store.getState().trouble);
  store.setState({ networkId: active.networkId, record, acknowledged: null, trouble });
  signaling.announceGenesis(record);
  await active.refresh();
}
