"use client";
/** Provides the routes of the Next.js app (routes.ts). */
import Link from "next/link";
import { useRouter } from "next/navigation";
import { type ReactNode, useMemo } from "react";
import { type Routes, RoutesContext } from "./routes";

/** Not prefetched: few users go back there, and the server would render the page for every visitor of a table. */
const HomeLink: Routes["HomeLink"] = (props) => <Link href="/" prefetch={false} {...props} />;

export function NextRoutes({ children }: { readonly children: ReactNode }) {
  const router = useRouter();
  const routes = useMemo((): Routes => ({ HomeLink, openTable: (code) => router.push(`/r/${code}`) }), [router]);
  return <RoutesContext value={routes}>{children}</RoutesContext>;
}
