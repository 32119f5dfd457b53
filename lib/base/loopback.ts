/** Whether a host name or an IP address means the machine that uses it. */
export const isLoopback = (hostname: string): boolean =>
  /^(localhost|.+\.localhost|(::ffff:)?127(\.\d{1,3}){3}|\[?::1\]?)$/.test(hostname);

/** In `API_ORIGINS`, this word stands for the pages of localhost, 127.0.0.1 and [::1], on any port. */
export const LOOPBACK_ORIGINS = "loopback";
