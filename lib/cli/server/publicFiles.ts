/** Next.js serves every file in the folder `public`. This hides the files that a user has added there. */
import { readdirSync } from "node:fs";
import { join, posix, sep } from "node:path";
import { unescape as decode } from "node:querystring";
import type { Handle } from "@/lib/server/front/front";
import { PUBLIC_PATHS } from "@/lib/server/published/files";

/** Call this after Next.js has started, which is when it lists the folder. */
export function hidingAddedFiles(root: string, pages: Handle): Handle {
  const added = readdirSync(join(root, "public"), { recursive: true, encoding: "utf8" })
    .map((name) => `/${name.replaceAll(sep, "/")}`)
    .filter((path) => !PUBLIC_PATHS.includes(`public${path}`));
  return (request, response) => {
    const [path = ""] = (request.url ?? "").replace(/^\w+:\/\/[^/]*/, "").split(/[?#]/);
    if (added.includes(posix.normalize(decode(path)))) request.url = "/_not-found";
    return pages(request, response);
  };
}
