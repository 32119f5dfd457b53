import { mkdirSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { readEnvFiles } from "@/lib/cli/server/envFiles";
import type { Environment } from "@/lib/server/settings/read";
import { readFlags, readServerSettings } from "./serverSettings";

/** @param files null stands for a folder */
function read(env: Environment, files: Record<string, string | Buffer | null> = {}, args = "") {
  const folder = testFolder();
  for (const [name, content] of Object.entries(files))
    if (content === null) mkdirSync(join(folder, name));
    else writeFileSync(join(folder, name), content);
  const found = readEnvFiles(env, "production", folder);
  if (!found.ok) return found.error;
  const flags = readFlags(args.split(" ").filter(Boolean), env);
  if (!flags.ok) return flags.error;
  const settings = readServerSettings(flags.value, found.value);
  return settings.ok ? { ...found.value, ...settings.value, ...settings.value.values } : settings.error;
}

const CLEAN = "HOSTNAME=127.0.0.1\nTRUST_PROXY=1\nPORT=4000\n";
const MEANT = { HOSTNAME: "127.0.0.1", TRUST_PROXY: true, PORT: 4000, warnings: [] };

test("flags take precedence over the environment, the environment over .env.local, and that over .env", () => {
  const files = { ".env": "PORT=1\nSTUN_PORT=1\nGATEWAY_PORT=1\nRELAY=0", ".env.local": "STUN_PORT=2\nGATEWAY_PORT=2" };
  const before = { ...process.env };
  expect(read({ PORT: "3", STUN_PORT: "3" }, files, "-p 4")).toMatchObject({
    PORT: 4,
    stunPort: 3,
    gateway: { port: 2 },
    RELAY: false,
    names: [".env.local", ".env"],
    overridden: ["STUN_PORT", "PORT"],
  });
  expect({ ...process.env }).toEqual(before);
});

test("the machine's name in HOSTNAME overrides no file, and counts only if a file or a flag gives it", () => {
  const env = { HOSTNAME: hostname() };
  expect(read(env)).toMatchObject({ HOSTNAME: undefined });
  expect(read(env, { ".env": CLEAN })).toMatchObject(MEANT);
  expect(read({}, { ".env": `HOSTNAME=${hostname()}` })).toMatchObject(env);
  expect(read({}, {}, `-H ${hostname()}`)).toMatchObject(env);
});

test("$HOSTNAME in a file is the machine's name, unless the file chooses an address", () => {
  const [env, line] = [{ HOSTNAME: hostname() }, "GATEWAY_DATA=data/$HOSTNAME"];
  const named = { HOSTNAME: undefined, GATEWAY_DATA: `data/${hostname()}`, warnings: [] };
  expect(read(env, { ".env": line })).toMatchObject(named);
  expect(read(env, { ".env": CLEAN + line })).toMatchObject({ ...MEANT, GATEWAY_DATA: "data/127.0.0.1" });
});

test.each(["", " ", '""', `${hostname()} `])("HOSTNAME=%j does not override the address in a file", (HOSTNAME) => {
  expect(read({ HOSTNAME }, { ".env": CLEAN })).toMatchObject(MEANT);
});

test("empty brackets do not become the empty address, which stands for all interfaces", () => {
  const env = { HOSTNAME: "[]", GATEWAY_HOST: "[]" };
  expect(read(env)).toMatchObject(env);
});

test("no file is read with ROUNDTABLE_ENV_FILES=0, which tests have, or if .env is a folder", () => {
  const { ROUNDTABLE_ENV_FILES } = process.env;
  expect(read({ ROUNDTABLE_ENV_FILES }, { ".env": CLEAN })).toMatchObject({ names: [], PORT: 3000 });
  expect(read({}, { ".env": null })).toMatchObject({ names: [] });
});

test.each([
  ["CRLF", CLEAN.replaceAll("\n", "\r\n")],
  ["a byte order mark", `\ufeff${CLEAN}`],
  ["UTF-16LE", Buffer.from(`\ufeff${CLEAN}`, "utf16le")],
  ["UTF-16BE", Buffer.from(`\ufeff${CLEAN}`, "utf16le").swap16()],
  ["double quotes", CLEAN.replace(/=(.*)/g, '="$1"')],
  ["single quotes and spaces", CLEAN.replace(/=(.*)/g, " = '$1' ")],
  ["export", CLEAN.replace(/.+/g, "export $&")],
  ["comments", `# PORT=1\n\n${CLEAN.replaceAll("\n", " # it's $x\n")}`],
  ["a value of several lines", `ICE_SERVERS='[\n{"urls":"stun:a.example"}\n]'\n${CLEAN}`],
  ["a quoted value that begins on the next line", `ICE_SERVERS=\n'[{"urls":"stun:a.example"}]'\n${CLEAN}`],
  ["a backslash at the end of a line in quotes", `PGOPTIONS="-c a=1 \\\n  -c b=2"\n${CLEAN}`],
])("a .env file with %s gives the same settings as a clean one", (_, content) => {
  expect(read({}, { ".env": content })).toMatchObject(MEANT);
});

test.each([
  ["TRUSTPROXY=1", ".env: TRUSTPROXY is not a setting"],
  ["PGPASSWORD=my#secret", "PGPASSWORD ends at the #"],
  ["PGPASSWORD='my$secret'", "PGPASSWORD refers to a variable that is not set"],
  ["GATEWAY_DATA=donn\ufffdes", "Save the file as UTF-8"],
  ['GATEWAY_DATA="C:\\roundtable"', "Put a path in single quotes"],
  ['GATEWAY_DATA="C:\\new\\"', "Put a path in single quotes"],
  ["GATEWAY_DATA=C:\\$data", "loses the backslash"],
  ["ICE_SERVERS=[]\nSTUN_PORT=3479", "STUN_PORT has no effect"],
])("the .env file %j gives a warning that reveals no secret", (content, warning) => {
  const settings = read({}, { ".env": content });
  expect(settings).toMatchObject({ warnings: [expect.stringContaining(warning)] });
  expect(settings).toMatchObject({ warnings: [expect.not.stringContaining("secret")] });
});

test.each([
  ["a command of cmd.exe", "PORT=1\r\nset HOSTNAME=secret"],
  ["a command of PowerShell", 'PORT=1\n$env:HOSTNAME="secret"'],
  ["the rest of a wrapped value", "API_KEYS=app=0123456789\nsecret"],
  ["a line between two unclosed quotes", 'A="1\nsecret\nB="2'],
  ["a heading, whose value the parser would take from the next line,", "PORT=1\nAccess:\nAPI_WRITE=keys"],
  ["UTF-16 without a byte order mark", Buffer.from("# Settings\r\nAPI_WRITE=keys\r\n", "utf16le")],
])("%s in a file is an error that names the line and does not quote it", (_, content) => {
  expect(read({}, { ".env.local": content })).toBe(
    ".env.local, line 2: want NAME=value or a # comment, in a file saved as UTF-8",
  );
});

test.each(["API_WRITE", "PORT", "STUN_PORT", "HSTS", "RELAY", "TRUST_PROXY", "LOG_LEVEL", "LOG_FORMAT"])(
  "an invalid %s is an error, in a file and in the environment",
  (name) => {
    expect(read({}, { ".env": `${name}=never` })).toMatch(new RegExp(`^\\.env: .*${name}`));
    expect(read({ [name]: "never" })).toContain(name);
  },
);

test.each(["-H 127.0.0.1 -p 4000", "--hostname 127.0.0.1 --port=4000", "--host=127.0.0.1 -p4000"])(
  "the flags `%s` choose the address and the port",
  (args) => expect(read({ TRUST_PROXY: "1", PORT: "http" }, {}, args)).toMatchObject(MEANT),
);

test.each([
  ["--hostnme 127.0.0.1", "Unknown option '--hostnme'"],
  ["4000", "Unexpected argument '4000'"],
  ["-p http", "got -p http, want an integer from 0 to 65535"],
  ["-p -H 127.0.0.1", "'-p'"],
  ["-H", "argument missing"],
  ["--hostname=", "got an empty --hostname"],
])("the arguments `%s` are an error", (args, error) => expect(read({}, {}, args)).toContain(error));

test("a flag that npm has taken for itself is an error", () => {
  expect(read({ npm_config_hostname: "127.0.0.1" })).toContain("Put -- before the options");
  expect(read({ npm_config_port: "true" }, {}, "4000")).toContain("Put -- before the options");
  expect(read({ npm_config_host: "127.0.0.1" }, {}, "-p 4000")).toContain("npm has taken --host");
});

test("a script may pass on a flag that npm has taken, as in `roundtable start --port $npm_config_port`", () => {
  const env = { npm_config_port: "4000", npm_config_host: "127.0.0.1", TRUST_PROXY: "1" };
  expect(read(env, {}, "--port 4000 -H 127.0.0.1")).toMatchObject(MEANT);
});

test.each([
  [
    { PORT: "", ICE_SERVERS: " ", STUN_PORT: "" },
    { PORT: 3000, stunPort: 3478, RELAY: true, TRUST_PROXY: false },
  ],
  [
    { PORT: "0", STUN_PORT: "0", RELAY: "0" },
    { PORT: 0, stunPort: 0, RELAY: false },
  ],
  [
    { PORT: '"65535" ', HOSTNAME: "[::1]" },
    { PORT: 65_535, HOSTNAME: "::1" },
  ],
  [
    { TRUST_PROXY: "True", RELAY: "off", LOG_LEVEL: "WARNING" },
    { TRUST_PROXY: true, RELAY: false, LOG_LEVEL: "warn" },
  ],
  [{ ICE_SERVERS: "[]", STUN_PORT: "3479" }, { stunPort: null }],
  [{ HSTS: "max-age=1;\u00a0preload" }, { HSTS: "max-age=1; preload" }],
  [{ API_ORIGINS: "loopback, https://app.example" }, { API_ORIGINS: ["loopback", "https://app.example"] }],
  [{ API_ORIGINS: "https://App.example/" }, { API_ORIGINS: ["https://app.example"] }],
])("the environment %j is understood", (env, meant) => expect(read(env)).toMatchObject(meant));

test.each(["65536", "-1", "80.5", "3.000", "http"])("the port %j in the environment is an error", (text) => {
  for (const name of ["PORT", "STUN_PORT", "GATEWAY_PORT"])
    expect(read({ [name]: text })).toBe(`got ${name} ${text}, want an integer from 0 to 65535`);
});

test("the address of a Kubernetes Service is no port, and overrides no file", () => {
  const env = { GATEWAY_PORT: "tcp://127.0.0.1:80", STUN_PORT: "udp://[::1]:80" };
  expect(read({ ...env, ROUNDTABLE_ENV_FILES: "0" })).toMatchObject({ gateway: { port: 3001 }, stunPort: 3478 });
  expect(read(env, { ".env": "GATEWAY_PORT=5" })).toMatchObject({ gateway: { port: 5 } });
});

test.each(["C:\\new\\my data\\", "\\\\nas\\c$\\roundtable", "C:\\PROGRA~1"])(
  "the path %s arrives from a file as typed",
  (path) => {
    for (const value of [path, `'${path}'`])
      expect(read({}, { ".env": `GATEWAY_DATA=${value}` })).toMatchObject({ GATEWAY_DATA: path, warnings: [] });
  },
);

test.each(["~/data", "%APPDATA%\\data", "$HOME/data", '"C:\\data"', "data "])(
  "the path %j is kept, with a warning",
  (GATEWAY_DATA) => {
    expect(read({ GATEWAY_DATA })).toMatchObject({
      GATEWAY_DATA,
      warnings: [expect.stringContaining("part of the path")],
    });
  },
);
