"use client";
/** Says that the server was updated, and offers the reload that an outdated page needs. */
import { useEffect } from "react";
import { useIsOutdated, watchScripts } from "@/lib/page/state/browser/outdated";
import { Button } from "./button";
import { Loading } from "./loading";
import { toast } from "./toaster";

const TITLE = "The server was updated";
const reload = (): void => window.location.reload();

/** Replaces a part that can no longer be loaded. */
export const Updated = ({ isSmall = false }: { readonly isSmall?: boolean }) =>
  isSmall ? (
    <div role="alert" className="flex min-h-12 items-center gap-3 px-4 py-2 text-sm">
      <span>{`${TITLE}.`}</span>
      <Button size="sm" onClick={reload}>
        Reload
      </Button>
    </div>
  ) : (
    <div role="alert" className="mx-auto flex max-w-lg flex-col items-start gap-4 p-8">
      <h2 className="font-semibold text-xl">{TITLE}</h2>
      <p className="text-muted">Reload the page to open this view. If you have a seat at a table, you keep it.</p>
      <Button variant="primary" onClick={reload}>
        Reload
      </Button>
    </div>
  );

/** For a view that waits for code which the page loads in the background. */
export const LoadingOrUpdated = ({ what }: { readonly what: string }) =>
  useIsOutdated() ? <Updated /> : <Loading what={what} />;

/** For dialogs, and for code that draws nothing. The user chooses the moment, because a reload interrupts the validator. */
export const offerReload = (): void =>
  toast(TITLE, {
    id: TITLE,
    description: "Parts of this page need a reload.",
    duration: Number.POSITIVE_INFINITY,
    action: { label: "Reload", onClick: reload },
    cancel: { label: "Later", onClick: () => undefined },
  });

export function useReloadOffer(): void {
  useEffect(watchScripts, []);
  useEffect(() => useIsOutdated.subscribe(offerReload), []);
}
