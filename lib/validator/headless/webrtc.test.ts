import { expect, test } from "vitest";
import { whyNoWebRtc } from "./webrtc";

test.each([
  ["linux-x64", "2.36", true, null],
  ["linux-arm64", "2.34", true, null],
  ["darwin-arm64", undefined, true, null],
  ["linux-x64", "2.31", true, /needs glibc 2\.34 .* has glibc 2\.31$/],
  ["linux-x64", "2.4", true, /has glibc 2\.4$/],
  ["linux-x64", undefined, true, /has musl, as Alpine does$/],
  ["win32-arm64", undefined, false, /no build for win32-arm64$/],
  ["win32-x64", undefined, false, /is not installed$/],
])(
  "on %s (glibc: %s, addon installed: %s), the reason why WebRTC is unavailable, if any, is %s",
  (target, glibc, isInstalled, reason) => {
    expect(whyNoWebRtc({ target, glibc, isInstalled })).toEqual(reason && expect.stringMatching(reason));
  },
);
