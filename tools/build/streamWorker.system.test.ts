import { join } from "node:path";
import { build } from "esbuild";
import { expect, test } from "vitest";
import { ROOT } from "@/lib/cli/tools";

/** Committed, so that `next dev` serves it without a build. */
test("public/stream.js is built from its sources; `npx vitest run streamWorker.system -u` writes it", async () => {
  const { outputFiles } = await build({
    absWorkingDir: ROOT,
    entryPoints: ["lib/network/signaling/streamWorkerEntry.ts"],
    banner: {
      js: "// Generated from lib/network/signaling/streamWorkerEntry.ts. Includes eventsource-parser (MIT, Espen Hovlandsdal).",
    },
    bundle: true,
    minify: true,
    lineLimit: 400,
    target: "es2022",
    write: false,
  });
  await expect(outputFiles[0]?.text).toMatchFileSnapshot(join(ROOT, "public/stream.js"));
});
