/** Takes the lock that its argument names, prints `taken` or the refusal, and runs until its standard input closes. */

import { acquireLock } from "@/extras/headless/fileLock";
import { messageOf } from "@/lib/base/messageOf";

// Root can write to every file. A first lock loads the native module, because the checkout may be private.
if (process.argv[3] === "unprivileged" && process.getuid?.() === 0) {
  await (await acquireLock(`${process.argv[2]}.first`)).release();
  process.setuid?.(65_534);
}
const said = await acquireLock(process.argv[2] ?? "").then(() => "taken", messageOf);
// The lock must outlive the object that `acquireLock` has returned.
globalThis.gc?.();
process.stdout.write(`${said}\n`);
process.stdin.resume();
