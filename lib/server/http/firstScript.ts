/** Runs in each page before any other script, with the nonce of the page. */

/** A script that fails to load is requested a second time; this is how long that may take. */
export const TIMEOUT_MS = 3_000;

/**
 * Shows an error if one of the page's scripts fails to load, because React then never starts and cannot report it. This
 * function's source text is inlined into the page, so it may use only its parameter and browser globals.
 */
function reportMissingScript(timeoutMs: number): void {
  addEventListener(
    "error",
    ({ target }) => {
      if (target instanceof HTMLScriptElement) setTimeout(report, timeoutMs, target.src);
    },
    true,
  );
  function report(src: string): void {
    // `data-motion` is set once the page has rendered (components/theme/providers). An error may also be showing.
    if ("motion" in document.documentElement.dataset || document.querySelector("[role=alert] h2") !== null) return;
    const page = document.createElement("div");
    page.setAttribute("role", "alert");
    page.className = "fixed inset-0 z-50 flex flex-col items-center justify-center gap-4 bg-page p-8 text-center";
    const part = (name: string, className: string, text: string) => {
      const element = document.createElement(name);
      element.className = className;
      element.textContent = text;
      page.append(element);
      return element;
    };
    part("h2", "font-semibold text-xl", "This page has an error");
    part("p", "max-w-lg text-muted", "One of its scripts could not be loaded from the server, so the page cannot run.");
    part("pre", "wrap-anywhere whitespace-pre-wrap font-mono text-xs", src);
    const again = part(
      "button",
      "touchable rounded-md border border-edge px-4 py-2 font-medium",
      "Load the page again",
    );
    again.addEventListener("click", () => location.reload());
    document.body.append(page);
  }
}

/** Uses `\x3c` for `<` because this text is itself inside a script element. */
const RULES = `{
  createScriptURL: (url) => new URL(url, location.href).origin === origin ? url : null,
  createHTML: (text) =>
    text === "<script>\\x3c/script>" || Array.from(document.scripts).some((it) => it.text === text) ? text : null,
}`;

/**
 * The Trusted Types policy allows script and worker URLs of our own origin. It is the default policy because the
 * bundler's loader assigns plain strings (https://www.w3.org/TR/trusted-types/#default-policy-hdr).
 * The only markup that it allows is what React writes when a browser extension has changed the page before hydration.
 * React then renders everything again, and recreates each script element from an empty one and the existing element's
 * text. Scripts created that way do not run.
 * The library that locks scrolling behind a dialog reads the nonce for its style sheet from `__webpack_nonce__`.
 */
export const FIRST_SCRIPT = [
  `self.trustedTypes?.createPolicy("default",${RULES})`,
  "self.__webpack_nonce__=document.currentScript.nonce",
  `(${reportMissingScript})(${TIMEOUT_MS})`,
].join(";");
