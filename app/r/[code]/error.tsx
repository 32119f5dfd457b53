"use client";
/** Shown for an error outside of all views, which also stops this tab's validator: says so, and how to rejoin. */
import { Broken } from "@/components/ui/errorBoundary";

export default function RoomError({ error }: { readonly error: Error }) {
  return (
    <Broken
      title="This page has an error"
      text="Part of this page failed to load or crashed, and your validator stopped with it. The other validators see it as offline and continue. Its votes are stored: reload the page to resume in the same seat."
      error={error}
      retry={["Load the page again", () => window.location.reload()]}
    />
  );
}
