/**
 * The security headers of all responses, and the content security policies (https://www.w3.org/TR/CSP3/) for pages,
 * files and data. proxy.ts sets each page's policy, with a fresh nonce; next.config.ts sets the rest.
 */

/** The request header that passes the nonce to a page. */
export const NONCE_HEADER = "x-nonce";

/** The only page that other sites may show in a frame. It holds no secret and no seat. */
export const FRAMED_PATH = "/sandbox";

/** The headers of that page. */
export const FRAMED_HEADERS: Readonly<Record<string, string>> = {
  "x-content-type-options": "nosniff",
  // A room's URL is all that is needed to join it, so the URL must not leak as a referrer.
  "referrer-policy": "no-referrer",
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-embedder-policy": "require-corp",
  "cross-origin-resource-policy": "cross-origin",
  "origin-agent-cluster": "?1",
  "permissions-policy": [
    ...["accelerometer", "camera", "display-capture", "geolocation", "gyroscope", "hid", "magnetometer", "microphone"],
    ...["midi", "payment", "serial", "usb", "xr-spatial-tracking"],
  ]
    .map((feature) => `${feature}=()`)
    .join(", "),
};

/** The page that shows four validators side by side. It is the only page that may have frames, and no page may frame it. */
const FOUR_PREFIX = "/four/";

/** The pages of tables, which only a page of the same origin may frame. */
export const TABLE_PREFIX = "/r/";

/** The headers of every other response. A table's page replaces `x-frame-options` with `SAMEORIGIN`. */
export const SECURITY_HEADERS: Readonly<Record<string, string>> = {
  ...FRAMED_HEADERS,
  "x-frame-options": "DENY",
  "cross-origin-resource-policy": "same-origin",
};

/**
 * The policy for static files. It also applies to workers, which take their policy from their script. Workers may
 * compile WebAssembly (lib/protocol/crypto/wasm), but may not evaluate strings as JavaScript.
 */
export const FILE_POLICY =
  "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; connect-src 'self'; base-uri 'none'";

/** The policy for data responses. If a browser displays one as a page, that page can do nothing. */
export const DATA_POLICY = "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; sandbox";

/**
 * Hashes of the style sheet that sonner inserts without a nonce: first while the element is empty, then with its text.
 * A test recomputes the second hash from the package.
 */
export const SONNER_STYLES = [
  "sha256-47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=",
  "sha256-StEaX+se6YS7pqjzrzMIA0KaX9zF/8zAhvQXZAe5epY=",
] as const;

/**
 * The policy for a page. A script must have the nonce or be loaded by a script that has it. Strings become script URLs
 * only through the Trusted Types policy in firstScript.ts. Style attributes are allowed without a nonce, because
 * React's server rendering uses them and they cannot contain selectors.
 * @param isDevelopment React's development build needs `eval`, and its tools write markup and styles
 */
export function pagePolicy(nonce: string, isDevelopment: boolean, path = "/"): string {
  const styles = [`'nonce-${nonce}'`, ...SONNER_STYLES.map((hash) => `'${hash}'`)].join(" ");
  return [
    "default-src 'none'",
    `script-src 'nonce-${nonce}' 'strict-dynamic'${isDevelopment ? " 'unsafe-eval'" : ""}`,
    "worker-src 'self'",
    `style-src 'self' ${isDevelopment ? "'unsafe-inline'" : styles}`,
    "style-src-attr 'unsafe-inline'",
    "img-src 'self' data:",
    "font-src 'self'",
    "connect-src 'self'",
    "manifest-src 'self'",
    "form-action 'self'",
    "base-uri 'none'",
    ...(path.startsWith(FOUR_PREFIX) ? ["frame-src 'self'"] : []),
    // `frame-ancestors *` would exclude slides that are opened as a file. `'self'` must hold for every ancestor, so a
    // foreign page cannot reach a table through the sandbox.
    ...(path === FRAMED_PATH ? [] : [`frame-ancestors ${path.startsWith(TABLE_PREFIX) ? "'self'" : "'none'"}`]),
    ...(isDevelopment ? [] : ["require-trusted-types-for 'script'", "trusted-types default"]),
  ].join("; ");
}
