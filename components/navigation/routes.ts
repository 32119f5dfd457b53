"use client";
/**
 * How a component reaches the site's other pages. A sandbox in a frame or on a file server has no routes: the router
 * would bypass the `frame-ancestors` of the other pages, and a file server does not have them.
 */
import { type ComponentProps, type ComponentType, createContext, useContext } from "react";

export interface Routes {
  /** A link to the start page that does not load the document again. */
  readonly HomeLink: ComponentType<Pick<ComponentProps<"a">, "aria-label" | "className" | "children">>;
  openTable(code: string): void;
}

export const RoutesContext = createContext<Routes | null>(null);

export const useRoutes = (): Routes | null => useContext(RoutesContext);

/** Adapts a link to `/sandbox?…` to a sandbox that may have another path. */
export function useSandboxLink(): (href: string) => string {
  const routes = useRoutes();
  return (href) => withTheme(routes === null ? href.slice(href.indexOf("?")) : href);
}

/** Adds the theme that this page's address asks for. @param href has a query */
export function withTheme(href: string): string {
  const theme = new URLSearchParams(window.location.search).get("theme");
  return theme === null ? href : `${href}&theme=${encodeURIComponent(theme)}`;
}
