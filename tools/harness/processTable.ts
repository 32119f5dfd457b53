/** The validators and gateways of one table as unsupervised processes, which a test kills and restarts by name. */
import { openPeersFile } from "@/extras/headless/peersFile";
import { type Peer, startPeer, UNSUPERVISED } from "./peers";
import type { Workspace } from "./workspace";

export interface PeerProcess extends Peer {
  /** The content of its `peers.json`. */
  remembered(): { readonly address: string; readonly validators: number };
}

export function createPeerProcesses(workspace: Workspace) {
  function start(command: "validator" | "gateway", name: string, args: readonly string[], env = {}): PeerProcess {
    const peer = startPeer(workspace, command, name, args, { env: { ...UNSUPERVISED, LOG_FORMAT: "json", ...env } });
    return {
      ...peer,
      remembered() {
        const file = openPeersFile(peer.folder, () => undefined);
        return { address: `127.0.0.1:${file.port()}`, validators: file.validators().size };
      },
    };
  }
  return {
    validator: (name: string, link: string, ...args: readonly string[]) =>
      start("validator", name, ["--room", link, "--name", name, "--stdin", "--json", ...args]),
    gateway: (port: number, link: string, ...args: readonly string[]) =>
      start("gateway", "gateway", ["--room", link, ...args], { GATEWAY_PORT: String(port) }),
  };
}
