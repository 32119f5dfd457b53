/** The sites whose pages may use the server: to run validators (docs/reference/browser.md), and to call the gateway. */
import { LOOPBACK_ORIGINS } from "@/lib/base/loopback";

/** The value of `API_ORIGINS`. */
export type Origins = readonly string[] | "*";

const LOCAL_PAGE = /^https?:\/\/(localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/;

export const isListed = (origins: Origins, origin: string | null | undefined): boolean =>
  typeof origin === "string" &&
  (origins === "*" || origins.some((each) => (each === LOOPBACK_ORIGINS ? LOCAL_PAGE.test(origin) : each === origin)));
