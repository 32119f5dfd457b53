/** Recognizes the hosts that would build the app without an error, and then lose its tables. */

/** `netlify deploy` builds on the user's machine, where it sets only NETLIFY_LOCAL. */
const HOSTS = { VERCEL: "Vercel", NETLIFY: "Netlify", NETLIFY_LOCAL: "Netlify" };
/**
 * These npm scripts build the page for a package, for static files or for our own server. That server reads .env files,
 * into which `vercel env pull` writes VERCEL.
 */
const NOT_SERVERLESS = ["prepare", "export-sandbox", "start"];

/** Why the page must not be built in this environment; null if it may be built. */
export function serverlessRefusal(env: Readonly<Record<string, string | undefined>>): string | null {
  const host = Object.entries(HOSTS).find(([variable]) => env[variable]);
  if (host === undefined || NOT_SERVERLESS.includes(env.npm_lifecycle_event ?? "")) return null;
  const [variable, name] = host;
  return `Roundtable cannot run on ${name} (${variable} is set). Serverless instances share no memory, so they would lose tables. For a free container host, see docs/operating/deploy.md#on-render.`;
}
