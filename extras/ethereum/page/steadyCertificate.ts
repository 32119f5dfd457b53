/**
 * Chooses the certificate that the page shows. A state is certified as soon as a quorum has signed, and the other votes
 * arrive a moment later. If the page showed each certificate at once, the slowest seats would flicker every two seconds.
 */
import type { Timers } from "@/lib/page/state/browser/timers";
import type { Certified } from "./node";

/** How long a certificate waits for the seats that signed the one on display. */
const LATE_VOTES_MS = 3_000;

/** Returns the function that takes the node's newest certificate. */
export function steadyCertificate(after: Timers["after"], show: (certified: Certified | null) => void) {
  let shown: Certified | null = null;
  let newest: Certified | null = null;
  let cancel: (() => void) | undefined;
  function showNewest(): void {
    cancel?.();
    cancel = undefined;
    shown = newest;
    show(shown);
  }
  return (certified: Certified | null): void => {
    newest = certified;
    if (certified && shown?.signers.some((key) => !certified.signers.includes(key)))
      cancel ??= after(LATE_VOTES_MS, showNewest);
    else showNewest();
  };
}
