/** Creates data folders, and refuses to keep data where it would be lost with the container. The image switches that check on. */
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { ignoreFolder } from "@/lib/base/files/gitIgnore";
import { makeFolder } from "@/lib/base/files/privateFiles";
import { type Environment, readVariables } from "@/lib/server/settings/read";
import { VOLUME } from "@/lib/server/settings/variables";

/** Creates the folder if it is missing, and keeps it out of Git. @throws as {@link requireVolume} does, and the errors of the file system */
export function makeDataFolder(path: string): void {
  requireVolume(path);
  makeFolder(path);
  ignoreFolder(path);
}

/** Linux only. Device numbers would not do, because a bind mount can have the number of the root. */
const MOUNTS = "/proc/self/mountinfo";

/**
 * @param path a file or folder, which need not exist yet
 * @param mounts the path of the system's list of mounts
 * @throws an error with the code `no-volume` if no data may be stored at the path
 */
export function requireVolume(path: string, env: Environment = process.env, mounts = MOUNTS): void {
  const values = readVariables(VOLUME, env);
  if (!values.ok) throw refusal(values.error);
  if (!values.value.ROUNDTABLE_REQUIRE_VOLUME || !existsSync(mounts)) return;
  const { point, type } = mountOf(existingPart(resolve(path)), readFileSync(mounts, "utf8"));
  if (point !== "/" && type !== "tmpfs" && type !== "ramfs") return;
  throw refusal(
    `${resolve(path)} is not on a volume, so it would be lost with the container. Mount one, as in \`docker run -v roundtable:/data\`, or accept the loss with ROUNDTABLE_REQUIRE_VOLUME=0`,
  );
}

/** A command prints an error that has a code without its stack. */
const refusal = (message: string): Error => Object.assign(new Error(message), { code: "no-volume" });

const existingPart = (path: string): string => (existsSync(path) ? realpathSync(path) : existingPart(dirname(path)));

/** The deepest mount that contains the path, and of those the latest. See proc_pid_mountinfo(5). */
function mountOf(path: string, list: string): { readonly point: string; readonly type: string } {
  let found = { point: "/", type: "" };
  for (const [, escaped = "", type = ""] of list.matchAll(/^(?:\S+ ){4}(\S+) .*? - (\S+)/gm)) {
    const point = escaped.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCodePoint(Number(`0o${octal}`)));
    if (`${path}/`.startsWith(`${point}/`) && point.length >= found.point.length) found = { point, type };
  }
  return found;
}
