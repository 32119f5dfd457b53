/**
 * Loads WebRTC for Node: a native module, which does not exist for every machine. The lighter `node-datachannel` cannot
 * connect over TCP, which networks that block UDP need.
 */
import nodeModule from "node:module";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";
import type { WebRtc } from "@/lib/network/links/link";
import type { TcpOptions } from "./tcp";

/** The Linux builds need this minor version of glibc 2. */
const GLIBC_MINOR_MIN = 34;
const BUILDS = ["linux-x64", "linux-arm64", "darwin-x64", "darwin-arm64", "win32-x64"];

export interface Machine {
  /** As in the name of a build. */
  readonly target: string;
  /** The version of glibc; undefined on other systems, and with musl. */
  readonly glibc: string | undefined;
  readonly isInstalled: boolean;
}

export async function loadWebRtc(): Promise<Result<WebRtc, string>> {
  try {
    // A CommonJS module with the types of an ES module: Node puts all of it into the default export.
    const loaded: { readonly default?: unknown } = await import("@roamhq/wrtc");
    return ok(loaded.default as WebRtc);
  } catch (cause) {
    const why = whyNoWebRtc() ?? `@roamhq/wrtc cannot load its native module (${loaderError(cause)})`;
    return err(`WebRTC is not available: ${why}`);
  }
}

/** Why this machine cannot load the native module, as a clause; null if it can. Does not load the module. */
export function whyNoWebRtc({ target, glibc, isInstalled }: Machine = thisMachine()): string | null {
  if (!BUILDS.includes(target)) return `@roamhq/wrtc has no build for ${target}`;
  // npm installs the Linux build in both of these cases.
  if (target.startsWith("linux") && !(Number(glibc?.split(".")[1]) >= GLIBC_MINOR_MIN)) {
    const here = glibc === undefined ? "musl, as Alpine does" : `glibc ${glibc}`;
    return `@roamhq/wrtc needs glibc 2.${GLIBC_MINOR_MIN} or newer, as in Debian 12 and Ubuntu 22.04, and this system has ${here}`;
  }
  return isInstalled ? null : "the optional package @roamhq/wrtc is not installed";
}

const TARGET = `${process.platform}-${process.arch}`;

function thisMachine(): Machine {
  // Otherwise the report looks up the name of every open socket's address.
  Object.assign(process.report, { excludeNetwork: true });
  const { header }: { header?: { glibcVersionRuntime?: string } } = process.report.getReport();
  try {
    buildPath();
    return { target: TARGET, glibc: header?.glibcVersionRuntime, isInstalled: true };
  } catch {
    return { target: TARGET, glibc: header?.glibcVersionRuntime, isInstalled: false };
  }
}

/** Looks for the build where the package does, which with pnpm is not where this file would find it. */
const buildPath = (): string =>
  nodeModule
    .createRequire(nodeModule.createRequire(import.meta.url).resolve("@roamhq/wrtc"))
    .resolve(`@roamhq/wrtc-${TARGET}`);

/** The package hides the system's error, such as a missing shared library, behind a list of paths. */
function loaderError(hiding: unknown): string {
  let cause = hiding;
  try {
    nodeModule.createRequire(import.meta.url)(buildPath());
  } catch (error) {
    cause = error;
  }
  return messageOf(cause).split("\n")[0] ?? "";
}

/**
 * The native module cannot be bound to one address. If the operator has chosen an address, the first WebRTC connection
 * therefore gives a warning.
 */
export function warningOfSockets(rtc: WebRtc, { addresses, warn }: Pick<TcpOptions, "addresses" | "warn">): WebRtc {
  const host = addresses?.listen?.host;
  if (host === undefined || host === "0.0.0.0" || host === "::") return rtc;
  let hasWarned = false;
  const detail = `WebRTC has opened sockets on every interface, because --listen ${host} applies only to TCP links. If the table has no browser tabs, add --no-webrtc`;
  class WarningConnection extends rtc.RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super(configuration);
      if (!hasWarned) warn?.("webrtc-unbound", detail);
      hasWarned = true;
    }
  }
  return { ...rtc, RTCPeerConnection: WarningConnection };
}
