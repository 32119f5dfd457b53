/** Decodes the text files that people edit or save again. Each format's own parser refuses what is not its text. */
import { legacyHookDecode } from "@exodus/bytes/encoding-browser.js";

/** The Encoding Standard's "decode": a byte order mark selects UTF-8 or UTF-16 and is removed. The default is UTF-8. */
export const textOfFile = (bytes: Uint8Array): string => legacyHookDecode(bytes);
