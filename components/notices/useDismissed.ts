/** The notices that the user has dismissed. An explanation stays dismissed in this browser; a warning returns after a reload. */
import { useState } from "react";
import { localMemory } from "@/lib/page/state/browser/storages";
import type { NoticeKind } from "@/lib/page/state/notices/notice";

const TOLD_ONCE: readonly NoticeKind[] = ["through-server"];
const keyOf = (kind: NoticeKind): string => `roundtable/told/${kind}`;

export function useDismissed(): readonly [readonly NoticeKind[], (kind: NoticeKind) => void] {
  const [dismissed, setDismissed] = useState(() => TOLD_ONCE.filter((kind) => localMemory()?.getItem(keyOf(kind))));
  function dismiss(kind: NoticeKind): void {
    setDismissed([...dismissed, kind]);
    try {
      if (TOLD_ONCE.includes(kind)) localMemory()?.setItem(keyOf(kind), "true");
    } catch {
      // The storage is full, so the notice returns after a reload.
    }
  }
  return [dismissed, dismiss];
}
