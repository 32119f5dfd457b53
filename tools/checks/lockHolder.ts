/** Takes the lock that its argument names, prints `taken` or the refusal, and runs until its standard input closes. */
import { messageOf } from "@/lib/base/messageOf";
import { acquireLock } from "@/lib/validator/headless/fileLock";

const said = await acquireLock(process.argv[2] ?? "").then(() => "taken", messageOf);
// The lock must outlive the object that `acquireLock` has returned.
globalThis.gc?.();
process.stdout.write(`${said}\n`);
process.stdin.resume();
