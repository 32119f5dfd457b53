import { expect, test } from "vitest";
import { createListeners } from "@/lib/base/listeners";
import type { Received } from "@/lib/network/links/pageMessages";
import type { SessionId } from "@/lib/network/signaling/fields";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import { createTabStore } from "@/lib/validator/session/store";
import { receivePauseRequests } from "./pauseRequests";

function createPhone() {
  const store = createTabStore(initialPageState("", "", null));
  const listeners = createListeners<Received>(expect.unreachable.bind(null, "a listener threw"));
  const looks = { on: listeners.add, send: () => undefined, close: () => undefined };
  let expire = (): void => undefined;
  const requests = receivePauseRequests({ store, looks: () => looks }, (_, run) => {
    expire = run;
    return () => undefined;
  });
  const setMode = (type: "paused" | "validating") =>
    store.setState(({ view }) => ({ view: { ...view, mode: { type } } }));
  setMode("validating");
  return {
    setMode,
    decline: requests.decline,
    expire: () => expire(),
    hear: (query: string, from = "host") => listeners.emit({ from: from as SessionId, query }),
    state: () => requests.store.getState()?.state,
  };
}

test.each(["ends the request", "is gone"])(
  "a user who paused at another page's request is told to resume when that page %s",
  (how) => {
    const { hear, setMode, expire, state } = createPhone();
    hear("pause=wanted");
    setMode("paused");
    hear("pause=over", "another");
    expect(state()).toBe("open");
    if (how === "is gone") expire();
    else hear("pause=over");
    expect(state()).toBe("over");
    setMode("validating");
    expect(state()).toBeUndefined();
  },
);

test("a declined pause request stays declined when repeated, but a new request prompts again", () => {
  const { hear, decline, state } = createPhone();
  hear("pause=wanted");
  decline();
  hear("pause=wanted");
  expect(state()).toBe("declined");
  hear("pause=over");
  expect(state()).toBeUndefined();
  hear("pause=wanted");
  expect(state()).toBe("open");
});

test("declining one page's request to pause does not hide another page's prompts to pause and resume", () => {
  const { hear, decline, setMode, state } = createPhone();
  hear("pause=wanted", "classmate");
  decline();
  hear("pause=wanted");
  expect(state()).toBe("open");
  setMode("paused");
  hear("pause=over");
  hear("pause=wanted", "classmate");
  expect(state()).toBe("over");
});
