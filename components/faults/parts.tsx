"use client";
/** The menu and the dialog for injecting faults, loaded when first opened. */

import { Opened } from "@/components/ui/errorBoundary";
import { later } from "@/components/ui/later";
import { LoadingAbove } from "@/components/ui/loading";
import type { SeatMenuProps } from "./seatMenu";
import type { SplitDialogProps } from "./splitDialog";

const Menu = later(() => import("./seatMenu").then((it) => it.SeatMenu), <LoadingAbove what="the menu" />);
const Split = later(() => import("./splitDialog").then((it) => it.SplitDialog), <LoadingAbove what="the dialog" />);

export const SeatMenu = (props: SeatMenuProps) => (
  <Opened what="The seat menu" onClose={props.onClose}>
    <Menu {...props} />
  </Opened>
);

export const SplitDialog = (props: SplitDialogProps) => (
  <Opened what="The split dialog" onClose={props.onClose}>
    <Split {...props} />
  </Opened>
);
