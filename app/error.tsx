"use client";
/**
 * Shown for an error that no page handles itself: the reason, and a way to continue. The page of a table has its own,
 * because it also runs a validator.
 */
import { Broken } from "@/components/ui/errorBoundary";

export default function PageError({ error }: { readonly error: Error }) {
  return (
    <Broken
      title="This page has an error"
      text="Part of this page failed to load or crashed. No table is affected: validators keep running in their own tabs."
      error={error}
      retry={["Load the page again", () => window.location.reload()]}
    />
  );
}
