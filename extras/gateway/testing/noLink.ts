/** Test support: the link of an observer whose peers have no executors. */
import type { Observer } from "@/extras/gateway/observer";

const nothing = (): void => undefined;

export const NO_LINK: Observer["link"] = {
  session: () => null,
  onFacts: () => nothing,
  onMessage: () => nothing,
  send: nothing,
};
