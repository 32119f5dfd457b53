/** A devnet that an npm script starts in the background. */
import { expect, onTestFinished, test } from "vitest";
import { programArgs } from "@/lib/cli/tools";
import { startProcess } from "@/tools/harness/process";

test("a devnet that an npm script has started in the background stops with the script, and says why", {
  tags: "long",
}, async () => {
  const devnet = [
    ...programArgs("extras/devnet/cli/testing/withoutPages.ts"),
    "--seats=1",
    "--preset=fast",
    "--no-webrtc",
  ];
  const env = { npm_lifecycle_event: "pretest", PORT: "0", HOSTNAME: "127.0.0.1" };
  const shell = startProcess("sh", ["-c", '"$0" "$@" & read line', process.execPath, ...devnet], {
    env,
    stderr: "keep",
    group: true,
  });
  onTestFinished(async () => void (await shell.end("SIGKILL")));
  await shell.line(/The devnet is ready/);
  shell.say("end");
  // The devnet and its children share the shell's output, so this waits for all of them.
  await shell.ended;
  expect([...shell.out, ...shell.err].join("\n")).toContain("the process that started it has ended");
});
