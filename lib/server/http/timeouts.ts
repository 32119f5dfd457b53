/**
 * Timeouts that count only a client's own slowness. Node's timeouts also count the time in which the server was busy or had
 * paused the connection, and Node runs its timers before it reads the data that has arrived meanwhile.
 */
import type { Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";

const CHECK_MS = 1_000;
/** An overdue request continues while this much arrives between two checks. The limit on its size then bounds its time. */
const PROGRESS_BYTES_MIN = 64 * 1024;

const overdue = new WeakSet<Duplex>();

/**
 * Closes stuck connections, and calls `refuse` for data that is not HTTP and for requests that arrive too slowly.
 * @param server must have been created with `FRONT_OPTIONS`
 * @param stuckMs how long a client may neither send nor read
 * @param hasLongTimeouts whether a request may wait for its response without a limit, as during a devnet's faults
 */
export function watchClients(
  server: Server,
  refuse: (error: NodeJS.ErrnoException, socket: Socket) => void,
  stuckMs: number,
  hasLongTimeouts = false,
): void {
  const responses = new WeakMap<Socket, ServerResponse>();
  if (hasLongTimeouts) server.on("request", ({ socket }, response) => responses.set(socket, response));
  server.on("clientError", (error: NodeJS.ErrnoException, socket: Socket) => {
    if (error.code !== "ERR_HTTP_REQUEST_TIMEOUT") refuse(error, socket);
    // A busy client connects long before it writes, and would take a refusal for the response to its request. Node starts the
    // timeout again at the first byte, and a connection that stays silent counts as stuck.
    else if (socket.bytesRead > 0) awaitRest(socket, () => refuse(error, socket));
  });
  // Event streams are pinged more often than this.
  server.setTimeout(stuckMs, (socket) => {
    const response = responses.get(socket);
    // The response's first byte starts the timeout again. A paused socket has a body that the server does not read.
    if (response?.headersSent === false && (response.req.complete || socket.isPaused())) return;
    const { bytesRead } = socket;
    setImmediate(() => socket.bytesRead === bytesRead && socket.destroy());
  });
}

/** Call this function when a request has arrived completely. */
export const noteArrival = (socket: Duplex): void => void overdue.delete(socket);

function awaitRest(socket: Socket, refuse: () => void): void {
  overdue.add(socket);
  let [bytesRead, wasPaused] = [socket.bytesRead, socket.isPaused()];
  const checks = repeatAfterReading(CHECK_MS, () => {
    if (socket.destroyed || !overdue.has(socket)) return checks.stop();
    const isExcused = wasPaused || socket.isPaused() || socket.bytesRead - bytesRead >= PROGRESS_BYTES_MIN;
    [bytesRead, wasPaused] = [socket.bytesRead, socket.isPaused()];
    if (isExcused) return;
    checks.stop();
    refuse();
  });
}

export interface Repeating {
  /** Starts the current period again. */
  restart(): void;
  stop(): void;
}

/** Like `setInterval`, but the process serves its sockets between the end of a period and the call of `check`. */
export function repeatAfterReading(periodMs: number, check: () => void): Repeating {
  let due: NodeJS.Immediate | undefined;
  const timer = setTimeout(() => {
    due = setImmediate(() => {
      timer.refresh();
      check();
    });
  }, periodMs).unref();
  return {
    restart() {
      clearImmediate(due);
      timer.refresh();
    },
    stop() {
      clearImmediate(due);
      clearTimeout(timer);
    },
  };
}
