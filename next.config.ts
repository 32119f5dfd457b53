/** How Next builds and serves the page. */
import type { NextConfig } from "next";
import { DATA_POLICY, FILE_POLICY, FRAMED_HEADERS, FRAMED_PATH, SECURITY_HEADERS } from "@/lib/network/http/policy";

const listed = (headers: Readonly<Record<string, string>>) =>
  Object.entries(headers).map(([key, value]) => ({ key, value }));

const config: NextConfig = {
  reactStrictMode: true,
  // Does not tell visitors which software answers.
  poweredByHeader: false,
  // No page needs the image optimiser, and requests to it would cost processor time.
  images: { unoptimized: true },
  // `npm run types` checks them; whoever only wants to run the page need not wait for that.
  typescript: { ignoreBuildErrors: true },
  // A link to a route that does not exist does not compile.
  typedRoutes: true,
  // Writing the build cache and the server's source maps would take a third of a first build.
  experimental: {
    turbopackFileSystemCacheForBuild: false,
    turbopackSourceMaps: process.env.NODE_ENV === "development",
  },
  headers: async () => [
    { source: `/:path((?!${FRAMED_PATH.slice(1)}$).*)`, headers: listed(SECURITY_HEADERS) },
    { source: FRAMED_PATH, headers: listed(FRAMED_HEADERS) },
    { source: "/api/:path*", headers: listed({ "content-security-policy": DATA_POLICY }) },
    ...["/_next/static/:path*", "/stream.js", "/icon.svg"].map((source) => ({
      source,
      headers: listed({ "content-security-policy": FILE_POLICY }),
    })),
  ],
};

export default config;
