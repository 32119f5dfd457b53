/** Writes HTTP responses on a socket that Node has handed over for an upgrade. */
import { type IncomingHttpHeaders, STATUS_CODES } from "node:http";
import type { Duplex } from "node:stream";

/** Responds on a socket that the HTTP server has given up, and closes it. */
export function refuseSocket(
  socket: Duplex,
  { status, headers, text }: { readonly status: number; readonly headers: IncomingHttpHeaders; readonly text: string },
): void {
  const all = { ...headers, "content-length": String(Buffer.byteLength(text)), connection: "close" };
  socket.end(headOf(status, all) + text, () => socket.destroy());
}

export function headOf(status: number, headers: IncomingHttpHeaders): string {
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  return `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${lines.join("")}\r\n`;
}
