/** Loads WebRTC for Node: a native module, which does not exist for every machine. */
import { err, ok, type Result } from "@/lib/base/result";
import type { WebRtc } from "@/lib/network/links/link";
import type { WireOptions } from "./wires";

export async function loadWebRtc(): Promise<Result<WebRtc, string>> {
  try {
    // A CommonJS module with the types of an ES module: Node puts all of it into the default export.
    const loaded: { readonly default?: unknown } = await import("@roamhq/wrtc");
    return ok(loaded.default as WebRtc);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message.split("\n")[0] : String(cause);
    return err(
      `@roamhq/wrtc has no native module for ${process.platform}-${process.arch} here (${reason}). ` +
        "It exists for Linux, macOS (x64, arm64) and Windows (x64); on other platforms, add --no-webrtc if the table has no browser tabs.",
    );
  }
}

/**
 * The native module cannot be bound to one address. If the operator has chosen an address, the first WebRTC connection
 * therefore gives a warning.
 */
export function warningOfSockets(rtc: WebRtc, { addresses, warn }: Pick<WireOptions, "addresses" | "warn">): WebRtc {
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
