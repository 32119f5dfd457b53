/** Makes a command follow HTTP_PROXY, HTTPS_PROXY and NO_PROXY. Without a proxy, it loads and changes nothing. */
import { ok } from "@/lib/base/result";
import type { Environment } from "@/lib/server/settings/read";
import { setProxies } from "./proxyAgent";

/** An invalid variable fails only the requests that would use it, because other programs may have set it for themselves. */
export async function followProxy(env: Environment = process.env): Promise<void> {
  /** As in curl, the name in lower case has precedence. */
  const spelled = (name: string): string => (env[name.toLowerCase()] ? name.toLowerCase() : name);
  const [http, https, exempt] = [spelled("HTTP_PROXY"), spelled("HTTPS_PROXY"), spelled("NO_PROXY")];
  if (!env[http] && !env[https]) return;
  const [{ readVariables }, { PROXY }] = await Promise.all([
    import("@/lib/server/settings/read"),
    import("@/lib/server/settings/variables"),
  ]);
  const [plain, secure = plain] = [http, https].map((variable) => {
    const read = readVariables({ [variable]: PROXY.HTTP_PROXY }, env);
    if (!read.ok) return { variable, url: read };
    const url = read.value[variable];
    return url && { variable, url: ok(url) };
  });
  const noProxy = PROXY.NO_PROXY.schema.parse(env[exempt] ?? "");
  // undici takes * only as the whole value.
  if (secure)
    await setProxies({ http: plain, https: secure, noProxy: noProxy.split(/[,\s]/).includes("*") ? "*" : noProxy });
}
