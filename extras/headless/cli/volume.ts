/** Refuses to keep keys where they would be lost with the container. The image switches this check on. */
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { type Environment, readVariables } from "@/lib/server/settings/read";
import { VOLUME } from "@/lib/server/settings/variables";

/** Linux only. Device numbers would not do, because a bind mount can have the number of the root. */
const MOUNTS = "/proc/self/mountinfo";

/**
 * Returns a sentence if the keys must not be stored at `path`, which need not exist yet.
 * @param mounts the path of the system's list of mounts
 */
export function volumeRefusal(path: string, env: Environment = process.env, mounts = MOUNTS): string | null {
  const values = readVariables(VOLUME, env);
  if (!values.ok) return values.error;
  if (!values.value.ROUNDTABLE_REQUIRE_VOLUME || !existsSync(mounts)) return null;
  const { point, type } = mountOf(existingPart(resolve(path)), readFileSync(mounts, "utf8"));
  if (point !== "/" && type !== "tmpfs" && type !== "ramfs") return null;
  return `${resolve(path)} is not on a volume, so its keys would be lost with the container. Mount one, as in \`docker run -v seat:/data\`. To accept the loss, set ROUNDTABLE_REQUIRE_VOLUME=0.`;
}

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
