/** Opens the web server's port for `start`, `dev` and `devnet`. Until serve.ts takes over, browsers are told to retry. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { isLoopback } from "@/lib/base/loopback";
import { NO_PLUG_AND_PLAY } from "@/lib/base/npmCommands";
import { err, ok, type Result } from "@/lib/base/result";
import { exemptFromProxy } from "@/lib/cli/proxyAgent";
import { withVariable } from "@/lib/cli/shellHints";
import { typed } from "@/lib/cli/tools";
import { isEveryInterface, originOfAddress } from "@/lib/server/http/reach";
import { DEVELOPMENT_OPTIONS, FRONT_OPTIONS } from "@/lib/server/http/serverOptions";
import { isTakenLocally } from "./localPort";

export interface Listening {
  readonly server: Server;
  readonly hostname: string;
  /** The port in use, which the system has chosen if 0 was requested. */
  readonly port: number;
  /** The origin at which a process on the same machine reaches this server. */
  readonly origin: string;
}

/**
 * @param command is named in the error message, and `dev` also accepts the WebSocket of hot reloading
 * @param isOption whether the port comes from `--port`, and not from PORT
 */
export async function listen(
  hostname: string,
  wanted: number,
  command: string,
  isOption = false,
): Promise<Result<Listening, string>> {
  if (process.versions.pnp !== undefined) return err(NO_PLUG_AND_PLAY);
  const hint: Hint = (port) =>
    isOption ? ` ${typed(command, `--port ${port}`)}` : withVariable("PORT", port, typed(command));
  if (await isTakenLocally(hostname, wanted)) return err(portInUse(wanted, hint));
  const server = createServer(command === "dev" ? DEVELOPMENT_OPTIONS : FRONT_OPTIONS, respondNotYet);
  try {
    server.listen(wanted, hostname);
    await once(server, "listening");
  } catch (failure) {
    return err(listenFailure(failure as NodeJS.ErrnoException, hostname, wanted, hint));
  }
  const { address, port } = server.address() as AddressInfo;
  // With another name for loopback, such as the host name on Debian, clients would demand a network ID, as from a remote server.
  const name = isLoopback(address) && !isLoopback(hostname) ? address : hostname;
  const origin = originOfAddress(isEveryInterface(name) ? "127.0.0.1" : name, port);
  exemptFromProxy(origin);
  return ok({ server, hostname, port, origin });
}

export function respondNotYet(_request: IncomingMessage, response: ServerResponse): void {
  response.writeHead(503, { "content-type": "text/plain; charset=utf-8", refresh: "2", "retry-after": "2" });
  response.end("Roundtable is starting. This page reloads automatically.");
}

/** The command line that chooses this port. */
type Hint = (port: number) => string;

const portInUse = (port: number, hint: Hint): string =>
  `Port ${port} is already in use. Choose another:${hint(port < 65_535 ? port + 1 : 3_000)}`;

function listenFailure(failure: NodeJS.ErrnoException, hostname: string, port: number, hint: Hint): string {
  if (failure.code === "EADDRINUSE") return portInUse(port, hint);
  if (failure.code === "EACCES")
    return `This user is not permitted to listen on port ${port}. Try:${hint(port === 3_000 ? 8_080 : 3_000)}`;
  return `Cannot listen on ${originOfAddress(hostname, port)}: ${failure.message}`;
}
