"use client";
/** Says that a part of the page is being loaded. It fades in after a moment, so that a quick load does not flicker. */
import { createContext, useContext } from "react";
import { createPortal } from "react-dom";
import { cn } from "./cn";
import { useEscape } from "./useEscape";

const LATE = "animate-[fade-in_140ms_ease-out_150ms_backwards]";

interface LoadingProps {
  /** The object of the sentence "Loading …", such as "the view". */
  readonly what: string;
  readonly className?: string;
}

/** Stands in the place of the part. */
export const Loading = ({ what, className }: LoadingProps) => (
  <p role="status" className={cn("flex flex-1 items-center justify-center p-8 text-muted", LATE, className)}>
    {`Loading ${what} …`}
  </p>
);

/** Closes the dialog or menu that is being opened. */
export const CancelOpening = createContext<() => void>(() => undefined);

/** For dialogs and menus, which have no place on the page before they open. Escape cancels the opening. */
export function LoadingAbove({ what }: Pick<LoadingProps, "what">) {
  useEscape(true, useContext(CancelOpening));
  return createPortal(
    <div className="pointer-events-none fixed inset-x-0 top-16 z-50 flex justify-center">
      <p role="status" className={cn("rounded-lg border border-line bg-raised px-4 py-3 shadow-pop", LATE)}>
        {`Loading ${what} …`}
      </p>
    </div>,
    document.body,
  );
}
