/** `roundtable/browser` under other bundlers than the example's, each with no settings. */
import { execFile } from "node:child_process";
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { expect } from "@playwright/test";
import { JOIN_MS } from "@/e2e/helpers/actors";
import { test } from "@/e2e/helpers/app";
import { copyTree } from "@/lib/cli/copyTree";
import { ROOT } from "@/lib/cli/tools";
import { freePort } from "@/tools/harness/ports";
import { responds } from "@/tools/harness/process";

const run = promisify(execFile);
const [NEXT, VITE] = ["node_modules/next/dist/bin/next", "node_modules/vite/bin/vite.js"];
const PACKAGES = ["next@16", "react@19", "react-dom@19", "webpack@5", "vite@7"];

const filesFor = (server: string) => ({
  "package.json": "{}",
  "play.js": `import { createTable, joinTable } from "roundtable/browser";
    export async function play() {
      const table = await joinTable(await createTable("${server}", { seats: 1 }));
      const echo = table.replicate({ initial: "", apply: (_, { move }) => move });
      await new Promise((resolve) => table.subscribe(() => table.status().hasQuorum && resolve()));
      await echo.send("final");
      document.title = echo.state();
    }`,
  "src/index.js": 'import { play } from "../play.js"; play();',
  "index.html": '<!doctype html><script type="module" src="src/index.js"></script>',
  "dist/index.html": '<!doctype html><script src="main.js"></script>',
  "app/layout.jsx": "export default ({ children }) => <html><body>{children}</body></html>;",
  "app/page.jsx": `"use client";
    import { useEffect } from "react";
    import { play } from "../play.js";
    export default function Page() { useEffect(() => void play(), []); }`,
});

test.use({ origins: "loopback" });

test("a page joins and sends when Next.js or webpack builds it, and under the dev server of Vite 7", async ({
  app,
  workspace,
}) => {
  const options = { cwd: join(workspace.folder, "site"), env: { ...process.env, NEXT_TELEMETRY_DISABLED: "1" } };
  const { cwd } = options;
  for (const [path, text] of Object.entries(filesFor(app.server))) {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text);
  }
  await run("npm", ["install", "--no-audit", "--no-fund", ...PACKAGES], { cwd, shell: process.platform === "win32" });
  copyTree(join(workspace.folder, "lib"), join(cwd, "node_modules/roundtable/dist/browser"));
  copyFileSync(join(ROOT, "package.json"), join(cwd, "node_modules/roundtable/package.json"));
  const webpack = 'require("webpack")({ mode: "production" }, (_, stats) => assert(!stats.hasErrors(), String(stats)))';
  await Promise.all([run(process.execPath, [NEXT, "build"], options), run(process.execPath, ["-e", webpack], options)]);

  for (const command of [
    [NEXT, "start", "--hostname"],
    // This only serves webpack's output.
    [VITE, "preview", "--host"],
    [VITE, "dev", "--host"],
  ]) {
    const origin = `http://127.0.0.1:${await freePort()}`;
    workspace.start(process.execPath, [...command, "127.0.0.1", "--port", new URL(origin).port], options);
    await expect.poll(() => responds(origin), { timeout: JOIN_MS }).toBe(true);
    const page = await app.open(await app.person(), origin);
    await expect(page, command.join(" ")).toHaveTitle("final", { timeout: JOIN_MS });
    await page.close();
  }
});
