"use client";
import { TableAddress } from "@/components/room/tableAddress";
/** The views of a table, seen through its own validator or another one of this page. */
import { Perspectives } from "@/components/shell/perspective";
import { Shell } from "@/components/shell/shell";
import type { Tab } from "@/lib/page/state/tab";

export const Table = ({ tab }: { readonly tab: Tab }) => (
  <Perspectives own={tab}>
    <TableAddress>
      <Shell />
    </TableAddress>
  </Perspectives>
);
