"use client";
/** The addresses at which other devices reach this page. Only the server knows them. */
import { createContext, createElement, type ReactNode, useContext } from "react";

/** The most likely one first; empty if no other device can reach it. Null: the address it was opened at. */
type Origins = readonly string[] | null;

const Context = createContext<Origins>(null);

interface OriginsProviderProps {
  readonly value: Origins;
  readonly children: ReactNode;
}

/** A component and not the context itself, so that the server's part of a page can use it. */
export const OriginsProvider = ({ value, children }: OriginsProviderProps) =>
  createElement(Context, { value }, children);

export const useOrigins = (): Origins => useContext(Context);

/** Rewrites a link of this page so that other devices can open it. */
export function useForOthers(): (url: string) => string {
  const origin = useOrigins()?.[0];
  return (url) => (origin === undefined ? url : url.replace(window.location.origin, origin));
}
