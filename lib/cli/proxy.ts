/** Makes a command follow HTTP_PROXY, HTTPS_PROXY and NO_PROXY. Without a proxy, it loads and changes nothing. */
import { ok, type Result } from "@/lib/base/result";
import type { Environment } from "@/lib/server/settings/read";
import { setProxies } from "./proxyAgent";

/** Resolves to a sentence if a variable is invalid. */
export async function followProxy(env: Environment = process.env): Promise<Result<void, string>> {
  /** As in curl, the name in lower case has precedence. */
  const spelled = (name: string): string => (env[name.toLowerCase()] ? name.toLowerCase() : name);
  const [http, https, exempt] = [spelled("HTTP_PROXY"), spelled("HTTPS_PROXY"), spelled("NO_PROXY")];
  if (!env[http] && !env[https]) return ok(undefined);
  const [{ readVariables }, { PROXY }] = await Promise.all([
    import("@/lib/server/settings/read"),
    import("@/lib/server/settings/variables"),
  ]);
  const urls = readVariables({ [http]: PROXY.HTTP_PROXY, [https]: PROXY.HTTPS_PROXY }, env);
  if (!urls.ok) return urls;
  const [plain, secure = plain] = [http, https].map((variable) => {
    const url = urls.value[variable];
    return url && { variable, url };
  });
  if (secure) await setProxies({ http: plain, https: secure, noProxy: PROXY.NO_PROXY.schema.parse(env[exempt] ?? "") });
  return ok(undefined);
}
