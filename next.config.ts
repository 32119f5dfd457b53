/** How Next builds and serves the page. */
import { networkInterfaces } from "node:os";
import type { NextConfig } from "next";
import { PHASE_DEVELOPMENT_SERVER, PHASE_PRODUCTION_BUILD, PHASE_PRODUCTION_SERVER } from "next/constants";
import {
  DATA_POLICY,
  FILE_POLICY,
  FRAMED_HEADERS,
  FRAMED_PATH,
  SECURITY_HEADERS,
  TABLE_PREFIX,
} from "@/lib/server/http/policy";
import { serverlessRefusal } from "@/tools/build/serverless";

const listed = (headers: Readonly<Record<string, string>>) =>
  Object.entries(headers).map(([key, value]) => ({ key, value }));

const config: NextConfig = {
  reactStrictMode: true,
  // Does not tell visitors which software answers.
  poweredByHeader: false,
  // No page needs the image optimiser, and requests to it would cost processor time.
  images: { unoptimized: true },
  // `npm run lint` checks them; whoever only wants to run the page need not wait for that.
  typescript: { ignoreBuildErrors: true },
  // A link to a route that does not exist does not compile.
  typedRoutes: true,
  // Writing the build cache and the server's source maps would take a third of a first build.
  experimental: {
    turbopackFileSystemCacheForBuild: false,
    turbopackSourceMaps: process.env.NODE_ENV === "development",
    turbopackMangleExportNames: true,
    // Many small scripts would occupy a browser's six connections, and the requests that join a table would wait.
    turbopackChunking: { minChunkSize: 70_000, maxMergeChunkSize: 120_000 },
  },
  headers: async () => [
    { source: `/:path((?!${FRAMED_PATH.slice(1)}$).*)`, headers: listed(SECURITY_HEADERS) },
    { source: FRAMED_PATH, headers: listed(FRAMED_HEADERS) },
    { source: `${TABLE_PREFIX}:path+`, headers: listed({ "x-frame-options": "SAMEORIGIN" }) },
    { source: "/api/:path*", headers: listed({ "content-security-policy": DATA_POLICY }) },
    ...["/_next/static/:path*", "/stream.js", "/icon.svg"].map((source) => ({
      source,
      headers: listed({ "content-security-policy": FILE_POLICY }),
    })),
  ],
};

/** `npm start` uses the configuration that the build has stored, so only `npm run dev` and Next's own servers reach the server phases. */
export default function configOf(phase: string): NextConfig {
  const refusal = phase === PHASE_PRODUCTION_BUILD ? serverlessRefusal(process.env) : null;
  if (refusal !== null) throw new Error(refusal);
  if (phase === PHASE_DEVELOPMENT_SERVER || phase === PHASE_PRODUCTION_SERVER) sayWhatIsMissing();
  if (phase !== PHASE_DEVELOPMENT_SERVER) return config;
  // Otherwise Next refuses its scripts to a page at any address but localhost, even at the one that it prints.
  const own = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses.map(({ address }) => address));
  return { ...config, allowedDevOrigins: own };
}

/** For `next dev` and `next start`. Next loads this file several times, also in child processes, which inherit the variable. */
function sayWhatIsMissing(): void {
  if (process.env.ROUNDTABLE_NO_NOTICE) return;
  process.env.ROUNDTABLE_NO_NOTICE = "1";
  // biome-ignore lint/suspicious/noConsole: Next's servers have no other log.
  console.warn(
    "This server has no relay, no STUN and no API for programs, so people on other networks may not connect. `npm start` and `npm run dev` have all three.",
  );
}
