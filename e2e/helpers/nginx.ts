/**
 * A real nginx with the configuration that docs/operating/deploy.md prints. Only the addresses and the certificate are
 * replaced. It listens on loopback, and writes only into its own folder.
 */

import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect } from "@playwright/test";
import { ROOT } from "@/lib/cli/tools";
import { freePorts } from "@/lib/network/testing/freePorts";
import { blocksIn } from "@/tools/checks/markdown";
import { openWorkspace } from "@/tools/harness/workspace";

/** Undefined where nginx is not installed. */
export const NGINX = [...(process.env.PATH ?? "").split(delimiter), "/usr/sbin", "/usr/local/sbin"]
  .map((folder) => join(folder, "nginx"))
  .find(existsSync);

export interface Nginx {
  readonly origin: string;
  /** Redirects to `origin`. */
  readonly plainOrigin: string;
  /** The file of its self-signed certificate. */
  readonly certificate: string;
  /** Its errors so far. */
  log(): string;
  stop(): Promise<void>;
}

const HOST = "127.0.0.1";

/** @param upstreamPorts of servers on loopback */
export async function startNginx(...upstreamPorts: readonly string[]): Promise<Nginx> {
  if (NGINX === undefined) throw new Error("there is no nginx on this machine");
  const { folder, start, close } = openWorkspace("nginx");
  // Under root the workers run as another user, and buffer bodies here.
  chmodSync(folder, 0o755);
  const [certificate, key] = [join(folder, "fullchain.pem"), join(folder, "privkey.pem")];
  const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=${HOST}`.split(" ");
  execFileSync("openssl", [...request, "-addext", `subjectAltName=IP:${HOST}`, "-keyout", key, "-out", certificate], {
    stdio: "ignore",
  });
  const [secure, plain] = (await freePorts(2)).map((port) => `${HOST}:${port}`);
  const upstreams = upstreamPorts.map((port) => `${HOST}:${port}`);
  const printed = blocksIn(readFileSync(join(ROOT, "docs/operating/deploy.md"), "utf8"), "nginx");
  const site = (printed.find((block) => block.includes("proxy_pass")) ?? "")
    .replace("127.0.0.1:3000", upstreams.join(";\nserver "))
    .replace("listen 443", `listen ${secure}`)
    .replace("listen 80", `listen ${plain}`)
    .replace("https://$host", `https://${secure}`)
    .replaceAll("/etc/letsencrypt/live/table.example.org", folder);
  // A changed manual must not make this test listen on other interfaces, or forward to another server.
  expect(site.match(/(?<=^\s*(listen|server) )[^\s;{]+/gm)).toEqual([...upstreams, secure, plain]);
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) => `${kind}_temp_path ${kind};`);
  const main = "daemon off; pid nginx.pid; lock_file nginx.lock; error_log stderr; events {}";
  writeFileSync(join(folder, "nginx.conf"), `${main}\nhttp { access_log off; ${temporary.join(" ")}\n${site}}\n`);
  const nginx = start(NGINX, ["-p", folder, "-c", "nginx.conf", "-e", "stderr"], { stderr: "keep" });
  // nginx writes this file once it listens.
  await nginx.until("nginx to accept the manual's configuration", () => existsSync(join(folder, "nginx.pid")));
  return {
    origin: `https://${secure}`,
    plainOrigin: `http://${plain}`,
    certificate,
    log: () => nginx.err.join("\n"),
    // SIGKILL would leave its workers running.
    stop: () => nginx.end().then(close),
  };
}
