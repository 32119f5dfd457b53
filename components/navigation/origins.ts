"use client";
/** The addresses at which other devices reach this page: those that the server knows, and a tunnel's that the host gives. */
import { createContext, createElement, type ReactNode, useContext, useSyncExternalStore } from "react";
import { isLoopback } from "@/lib/base/loopback";
import { usePublicAddress } from "@/lib/page/state/joining/publicAddress";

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

const never = () => () => undefined;

/** Whether the address bar has an address that works only on this device. Behind a proxy the server cannot tell. */
export const useIsLocal = (): boolean =>
  useSyncExternalStore(
    never,
    () => isLoopback(window.location.hostname),
    () => true,
  );

export function useOrigins(): Origins {
  const [known, given, isLocal] = [useContext(Context), usePublicAddress(), useIsLocal()];
  if (!isLocal) return null;
  return given === null ? known : [given];
}

/** Rewrites a link of this page so that other devices can open it. */
export function useForOthers(): (url: string) => string {
  const origin = useOrigins()?.[0];
  return (url) => (origin === undefined ? url : url.replace(window.location.origin, origin));
}
