/**
 * Serves one page: creates the host at the first message and passes it the others in order. The page is behind a
 * worker's port or a port within one process. Errors on this side are reported to it. The real clock and timers are
 * used here, since they are the same in both places.
 */

import { batchPort, openMeshPort } from "@/lib/network/meshPort";
import type { FailureCode, ToNode } from "@/lib/validator/port/port";
import type { Clock } from "@/lib/validator/runtime/timers";
import { StorageError } from "@/lib/validator/storage/store";
import { direct } from "./direct";
import { createHost, type Platform } from "./host";

export interface Served {
  receive(message: ToNode): void;
  /** Reports a failure to the page. */
  fail(reason: unknown): void;
}

type About = Omit<Platform, "clock" | "nowMs" | "openMesh">;

export function serveHost(about: About): Served {
  const platform = platformOf(about);
  /** Has no handler if the seat did not open. That failure is reported once, because the page answers it with `close`. */
  let host: Promise<((message: ToNode) => Promise<void>) | undefined> | null = null;
  function fail(reason: unknown): undefined {
    platform.post({
      type: "failed",
      code: failureOf(reason),
      detail: reason instanceof StorageError ? reason.message : String(reason),
    });
  }
  return {
    receive(message) {
      if (message.type === "open") host ??= createHost(message, platform).catch(fail);
      void host?.then((handle) => handle?.(message)).catch(fail);
    },
    fail,
  };
}

/** A deleted database has taken the seat's key with it (P17), unlike one that does not open. */
function failureOf(reason: unknown): FailureCode {
  if (!(reason instanceof StorageError)) return "crash";
  return reason.code === "lost" ? "seat-lost" : "storage";
}

/** In Node, each use of the global name calls a getter. */
const monotonic = performance;

const clock: Clock = {
  now: () => ({ monotonicMs: monotonic.now(), wallMs: Date.now() }),
  schedule(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return () => clearTimeout(timer);
  },
};

function platformOf(about: About): Platform {
  const { defer } = about;
  return {
    ...about,
    clock,
    nowMs: () => Date.now(),
    openMesh: (port) =>
      direct((onMessage) => openMeshPort(batchPort(port), onMessage, defer), {
        nowMs: () => monotonic.now(),
        after: clock.schedule,
      }),
  };
}
