/**
 * Enforces libpq's `channel_binding=require` and `require_auth`. The driver answers any request for the password, and accepts
 * a server that asks for none, so this file checks each message of the login before the driver sees it.
 */
import type { EventEmitter } from "node:events";
import type { Client, ClientConfig } from "pg";

export const AUTH_METHODS = ["password", "md5", "gss", "sspi", "scram-sha-256", "oauth", "none"] as const;
type Method = (typeof AUTH_METHODS)[number];

export interface Authentication {
  readonly methods: readonly Method[];
  /** Whether the server must prove that it knows the password, and that the TLS connection ends there (RFC 5929). */
  readonly needsBinding: boolean;
}

/** The pool and `connect` in dial.ts both create their connections with `Client`. */
export interface HostConfig extends ClientConfig {
  readonly Client: new (config?: ClientConfig) => Client;
}

/** A client whose `connect` fails, before it has sent the password, if the server does not authenticate as required. */
export const requiring = (Base: typeof Client, wanted: Authentication): HostConfig["Client"] =>
  class extends Base {
    constructor(config?: ClientConfig) {
      super(config);
      checkLogin(this.connection, wanted);
    }
  };

const REQUESTS: Readonly<Record<string | symbol, Method>> = {
  authenticationCleartextPassword: "password",
  authenticationMD5Password: "md5",
  authenticationSASL: "scram-sha-256",
};

function checkLogin(connection: EventEmitter, { methods, needsBinding }: Authentication): void {
  const emit = connection.emit.bind(connection);
  let state: "unasked" | "proving" | "answered" | "failed" = "unasked";

  function errorOf(method: Method, mechanisms: readonly string[] = []): string | undefined {
    if (needsBinding && !mechanisms.includes("SCRAM-SHA-256-PLUS"))
      return `got the authentication method ${method} without channel binding, but channel_binding is require`;
    return methods.includes(method)
      ? undefined
      : `got the authentication method ${method}, which require_auth excludes`;
  }

  function check(event: string | symbol, mechanisms?: readonly string[]): string | undefined {
    const method = REQUESTS[event];
    if (method !== undefined) {
      state = method === "scram-sha-256" ? "proving" : "answered";
      return errorOf(method, mechanisms);
    }
    // The driver checks the server's signature in this message, and emits an error if it is wrong.
    if (event === "authenticationSASLFinal") state = "answered";
    if (event === "error") state = "failed";
    if (event !== "readyForQuery") return undefined;
    if (state === "proving") return "the server has not proved that it knows the password";
    return state === "unasked" ? errorOf("none") : undefined;
  }

  connection.emit = (event, ...args) => {
    if (state === "failed") return event === "end" && emit(event);
    const error = check(event, args[0]?.mechanisms);
    if (error !== undefined) return connection.emit("error", new Error(error));
    if (event === "readyForQuery") connection.emit = emit;
    return emit(event, ...args);
  };
}
