import { expect, onTestFinished, test, vi } from "vitest";
import { readOptions } from "./validator/options";

const read = (args: string) => readOptions(["--room", "7QK4MZ2X", ...args.split(" ")]);

test("--listen, --advertise and --peer are parsed, and --peer can be repeated or take a comma-separated list", () => {
  const args = "--listen [::]:7100 --advertise ada.example.org:7200 --peer ben:7100,10.0.0.7:7100 --peer [fd00::7]:443";
  const addresses = {
    listen: { host: "::", port: 7100 },
    advertise: [{ host: "ada.example.org", port: 7200 }],
    peers: [
      { host: "ben", port: 7100 },
      { host: "10.0.0.7", port: 7100 },
      { host: "fd00::7", port: 443 },
    ],
  };
  expect(read(args)).toMatchObject({ ok: true, value: { addresses } });
});

test("--no-webrtc and ROUNDTABLE_WEBRTC=0 turn WebRTC off, and another value is refused", () => {
  expect(read("--no-webrtc")).toMatchObject({ value: { addresses: { isTcpOnly: true } } });
  onTestFinished(() => void vi.unstubAllEnvs());
  const isTcpOnly = ["0", "1", "udp"].map((value) => {
    vi.stubEnv("ROUNDTABLE_WEBRTC", value);
    const options = read("--json");
    return options.ok ? options.value.addresses?.isTcpOnly : "refused";
  });
  expect(isTcpOnly).toEqual([true, undefined, "refused"]);
});

test.each([
  ["--peer ben", "got --peer ben, want HOST:PORT"],
  ["--peer ben:0", "want a port from 1 to 65535"],
  ["--listen 127.0.0.1:80", "want a port from 1024 to 65535"],
  ["--listen 127.0.0.1:7100,127.0.0.1:7101", "got 2 addresses for --listen, want at most 1"],
  ["--advertise 10.0.0.7:7100", "--advertise needs --listen"],
])("the invalid network option `%s` is refused with the error '%s'", (args, error) => {
  expect(read(args)).toEqual({ ok: false, error: expect.stringContaining(error) });
});
