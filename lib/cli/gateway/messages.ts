/** The IPC messages between the web server and its gateway process. A response has its request's `id`. */
import type { ListedTable } from "@/lib/network/signaling/listedTable";
import type { Refusal } from "@/lib/network/signaling/problem";

export type ToGateway =
  | { readonly type: "serve"; readonly id: number; readonly room: string }
  /** `tables` is null if the server can't tell at present. */
  | { readonly type: "listed"; readonly id: number; readonly tables: readonly ListedTable[] | null };

export type FromGateway =
  | { readonly type: "ready"; readonly host: string; readonly port: number }
  | { readonly type: "served"; readonly id: number; readonly refusal: Refusal | null }
  | { readonly type: "list"; readonly id: number; readonly room: string };

/** Requests that wait for their responses. */
export interface Requests<T> {
  /** Resolves to the response, or to the fallback after the timeout. */
  ask(send: (id: number) => void): Promise<T>;
  settle(id: number, response: T): void;
  settleAll(response: T): void;
}

export function createRequests<T>(timeoutMs: number, fallback: T): Requests<T> {
  const waiting = new Map<number, (response: T) => void>();
  let nextId = 0;
  const settle = (id: number, response: T): void => waiting.get(id)?.(response);
  return {
    settle,
    ask: (send) =>
      new Promise((resolve) => {
        const id = nextId++;
        const timer = setTimeout(settle, timeoutMs, id, fallback).unref();
        waiting.set(id, (response) => {
          waiting.delete(id);
          clearTimeout(timer);
          resolve(response);
        });
        send(id);
      }),
    settleAll(response) {
      for (const id of [...waiting.keys()]) settle(id, response);
    },
  };
}
