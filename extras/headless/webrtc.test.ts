import { expect, test } from "vitest";
import { whyNoWebRtc } from "./webrtc";

test.each([
  ["available with glibc 2.36", "linux-x64", "2.36", true, null],
  ["available with glibc 2.34", "linux-arm64", "2.34", true, null],
  ["available on macOS", "darwin-arm64", undefined, true, null],
  ["unavailable because glibc 2.31 is too old", "linux-x64", "2.31", true, /needs glibc 2\.34 .* has glibc 2\.31$/],
  ["unavailable because glibc 2.4 is too old", "linux-x64", "2.4", true, /has glibc 2\.4$/],
  ["unavailable with musl", "linux-x64", undefined, true, /has musl, as Alpine does$/],
  [
    "unavailable if the platform has no build of the addon",
    "win32-arm64",
    undefined,
    false,
    /no build for win32-arm64$/,
  ],
  ["unavailable if the addon is not installed", "win32-x64", undefined, false, /is not installed$/],
])("WebRTC is reported as %s (%s)", (_, target, glibc, isInstalled, reason) => {
  expect(whyNoWebRtc({ target, glibc, isInstalled })).toEqual(reason && expect.stringMatching(reason));
});
