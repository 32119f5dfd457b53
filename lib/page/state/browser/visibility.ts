/** Whether the page is visible. Work that only renders is deferred until it is. */

export interface Visibility {
  isVisible(): boolean;
  /** Calls `run` whenever the page becomes visible. Returns a function that unsubscribes. */
  onVisible(run: () => void): () => void;
}

export const pageVisibility = (page: Document): Visibility => ({
  isVisible: () => page.visibilityState === "visible",
  onVisible(run) {
    const poll = () => page.visibilityState === "visible" && run();
    page.addEventListener("visibilitychange", poll);
    return () => page.removeEventListener("visibilitychange", poll);
  },
});

/** For recordings and sandboxes, which draw every step. */
export const ALWAYS_VISIBLE: Visibility = { isVisible: () => true, onVisible: () => () => {} };

/** Tells whether an element is on the screen, also when its tab is hidden or shown. Returns a function that stops watching. */
export function watchSight(element: HTMLElement, emit: (isSeen: boolean) => void): () => void {
  let isInWindow = true;
  const poll = () => emit(isInWindow && document.visibilityState === "visible");
  const watching = new IntersectionObserver((seen) => {
    isInWindow = seen.at(-1)?.isIntersecting ?? isInWindow;
    poll();
  });
  watching.observe(element);
  document.addEventListener("visibilitychange", poll);
  return () => {
    watching.disconnect();
    document.removeEventListener("visibilitychange", poll);
  };
}

const POLL_MS = 100;

/**
 * Calls `run` once, when an element in a frame is on the screen and, as far as the browser tells, not transparent. Returns a
 * function that cancels. The frame's own style is the best signal, but is readable only within one origin, and has no event.
 * The next is https://w3c.github.io/IntersectionObserver/#dom-intersectionobserver-trackvisibility, which only Chromium has,
 * and which also rejects a shrunken frame.
 */
export function onceShown(element: HTMLElement, run: () => void): () => void {
  const frame = window.frameElement;
  const options = { threshold: 0, trackVisibility: true, delay: POLL_MS };
  let last: (IntersectionObserverEntry & { readonly isVisible?: boolean }) | undefined;
  const watching = new IntersectionObserver((seen) => {
    last = seen.at(-1);
  }, options);
  watching.observe(element);
  const timer = setInterval(() => {
    if (!last?.isIntersecting) return;
    const isShown =
      frame?.checkVisibility?.({ checkOpacity: true, checkVisibilityCSS: true }) ?? last.isVisible ?? true;
    if (!isShown) return;
    stop();
    run();
  }, POLL_MS);
  function stop(): void {
    clearInterval(timer);
    watching.disconnect();
  }
  return stop;
}
