"use client";
/** Copies the address of a block or a transaction, for somebody else. */

import { usePlaceUrl } from "@/components/navigation/chainAddress";
import { useForOthers } from "@/components/navigation/origins";
import { CopyButton } from "@/components/ui/copyButton";
import type { Place } from "@/lib/page/state/chain/tableAddress";

export function PlaceLink({ place }: { readonly place: Place }) {
  const url = usePlaceUrl()(place);
  const forOthers = useForOthers();
  if (url === undefined) return null;
  return (
    <CopyButton size="sm" text={forOthers(url)} label="Copy link">
      Copy link
    </CopyButton>
  );
}
