/**
 * Scripts that stop a page that cannot work, before it takes a seat, and show the reason. They must stand in the body, because
 * Chromium never paints a page that was stopped in its head.
 */

/** The three features came with Safari 16.4, Chrome 111 and Firefox 128, in that order. Tailwind 4 needs these versions. */
export const BROWSER_CHECK = stopUnless(
  'self.DecompressionStream && CSS.supports("color", "color-mix(in srgb, red, red)") && CSS.registerProperty',
  "This browser is too old",
  "Roundtable needs Safari 16.4, Chrome 111, Firefox 128, or a later version. On an iPhone or iPad, every browser needs iOS 16.4 or later. Update, or open this link on another device.",
);

/** A sandboxed frame has no origin, and only the server's own origin may load its scripts and workers. */
export const ORIGIN_CHECK = stopUnless(
  'self.origin !== "null"',
  "This frame blocks the sandbox",
  "Add allow-same-origin to the frame's sandbox attribute, or embed the file that “roundtable export-sandbox” writes, which needs only allow-scripts.",
);

/**
 * The script is in ES5 and has its own styles, because the browser may be unable to load or parse the others. Scripts that
 * have already loaded may still write to the page, so the observer restores the notice.
 */
function stopUnless(condition: string, title: string, text: string): string {
  return `(function () {
  if (self.isPageStopped || (${condition})) return;
  self.isPageStopped = true;
  if (self.stop) stop();
  var observer = new MutationObserver(show);
  function show() {
    var body = document.createElement("body");
    body.style.cssText = "max-width: 32em; margin: 20vh auto 0; padding: 2em; font: 16px/1.5 sans-serif; text-align: center";
    var title = body.appendChild(document.createElement("h1"));
    title.style.cssText = "margin: 0 0 1em; font: bold 20px sans-serif";
    title.textContent = "${title}";
    body.appendChild(document.createElement("p")).textContent = "${text}";
    document.documentElement.style.cssText = "color-scheme: light dark; background: Canvas; color: CanvasText";
    document.body = body;
    observer.takeRecords();
  }
  show();
  observer.observe(document, { childList: true, subtree: true });
})()`;
}
