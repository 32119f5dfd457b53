/** Whether a host name or an IP address means the machine that uses it. */
export const isLoopback = (hostname: string): boolean =>
  /^(localhost|.+\.localhost|(::ffff:)?127(\.\d{1,3}){3}|\[?::1\]?)$/.test(hostname);
