import { type Calls, createCalls } from "@/lib/base/calls";

/** Requests to another process, which resolve to `fallback` if that process does not respond in time. */
export function createTimedCalls<T>(timeoutMs: number, fallback: T): Pick<Calls<T>, "ask" | "settle" | "settleAll"> {
  const { ask, settle, settleAll } = createCalls<T>();
  return {
    settle,
    settleAll,
    ask(send) {
      let timer: NodeJS.Timeout | undefined;
      return ask((id) => {
        timer = setTimeout(settle, timeoutMs, id, fallback).unref();
        send(id);
      }).finally(() => clearTimeout(timer));
    },
  };
}
