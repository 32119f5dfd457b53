/** The setting HSTS: Strict-Transport-Security (RFC 6797). */
import { err, ok, type Result } from "@/lib/base/result";

/**
 * Reads the environment variable HSTS, which is the header's value (RFC 6797 §6.1). If it is unset, no header is sent.
 * There is no default, because the header makes browsers refuse plain HTTP on every port of the host until it expires.
 */
export function readHsts(text: string | undefined): Result<string | null, string> {
  if (text === undefined || text === "") return ok(null);
  if (/^max-age=\d{1,10}(; ?includeSubDomains)?(; ?preload)?$/i.test(text)) return ok(text);
  return err(
    `HSTS: got ${JSON.stringify(text)}, want "max-age=<seconds>", optionally followed by "; includeSubDomains"`,
  );
}
