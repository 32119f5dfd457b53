/** Whether a script has opened this tab, and fills its table. The Playwright fixture says so before the page loads. */
import type { TabMemory } from "@/lib/validator/session/platform";

export const isSeatedByScript = (memory: TabMemory | null, roomCode: string): boolean =>
  memory?.getItem(`roundtable/scripted/${roomCode}`) === "true";
