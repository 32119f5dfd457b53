/** Reads a response of the web server, which validators and standalone gateways do not trust. */

import { boundedText } from "@/lib/base/boundedBody";
import { boundedJson, JSON_LIMITS } from "@/lib/base/json";

/** The largest response is a room's snapshot, with its records, members and offers. */
const RESPONSE_BYTES_MAX = 16 * 1024 * 1024;

/** @throws RangeError beyond a limit, SyntaxError, and the errors of the connection */
export const responseJson = async (response: Response): Promise<unknown> =>
  boundedJson(await boundedText(response.body, RESPONSE_BYTES_MAX), JSON_LIMITS.message);
