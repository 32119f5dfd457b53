"use client";
/** The views of a table, seen through its own validator or another one of this page. */
import { Perspectives } from "@/components/navigation/perspective";
import { TableAddress } from "@/components/navigation/tableAddress";
import { Shell } from "@/components/shell/shell";
import type { Tab } from "@/lib/page/state/tab";

export const Table = ({ tab }: { readonly tab: Tab }) => (
  <Perspectives own={tab}>
    <TableAddress>
      <Shell />
    </TableAddress>
  </Perspectives>
);
