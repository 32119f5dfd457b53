"use client";
/**
 * The context menu of a seat, opened by right click, long press or the menu key: its details, the link to it, and, for
 * seats of this page, faults to inject.
 */
import { DropdownMenu } from "radix-ui";
import { useEffect, useRef } from "react";
import { cn } from "@/components/ui/cn";
import { errorToast } from "@/components/ui/toaster";
import { messageOf } from "@/lib/base/messageOf";
import { faultChoices } from "@/lib/page/selectors/faultChoices";
import { useLiveView, useTab } from "@/lib/page/state/useTab";
import type { Fault } from "@/lib/trace/fault";
import { describeFault } from "@/lib/trace/selectors/faultText";
import { isCutBetween } from "./links";

export interface SeatMenuProps {
  readonly seat: number;
  /** The seat's button. The menu opens beside it and returns the focus to it. */
  readonly anchor: HTMLElement;
  readonly onSelect: (seat: number) => void;
  readonly onSplit: () => void;
  readonly onClose: () => void;
}

export function SeatMenu({ seat, anchor, onSelect, onSplit, onClose }: SeatMenuProps) {
  const { faults } = useTab();
  const { right, top } = anchor.getBoundingClientRect();
  const close = useRef(onClose);
  // In a window of another size, as on a phone that was turned, the seat is somewhere else.
  useEffect(() => {
    const end = () => close.current();
    window.addEventListener("resize", end);
    return () => window.removeEventListener("resize", end);
  }, []);
  const isOwn = faults.seats().includes(seat);
  return (
    <DropdownMenu.Root open modal={false} onOpenChange={(open) => !open && onClose()}>
      <DropdownMenu.Trigger asChild>
        <span aria-hidden className="pointer-events-none fixed" style={{ left: right, top }} />
      </DropdownMenu.Trigger>
      <DropdownMenu.Portal>
        <DropdownMenu.Content
          aria-label={`Seat ${seat}`}
          align="start"
          collisionPadding={12}
          // In a low window the menu scrolls, and a region that scrolls must be focusable.
          tabIndex={0}
          onCloseAutoFocus={(event) => {
            event.preventDefault();
            anchor.focus();
          }}
          className="z-50 max-h-(--radix-dropdown-menu-content-available-height) min-w-52 overflow-y-auto rounded-lg border border-line bg-raised p-1 text-sm shadow-pop"
        >
          <Item onSelect={() => onSelect(seat)}>Details</Item>
          <LinkItem seat={seat} />
          {isOwn && <Misbehaviours seat={seat} />}
          {faults.seats().length > 0 && <Item onSelect={onSplit}>Split the table…</Item>}
          {!isOwn && (
            <DropdownMenu.Label className="px-2 py-1.5 text-faint text-xs">
              You can inject faults only into validators that run in this browser.
            </DropdownMenu.Label>
          )}
        </DropdownMenu.Content>
      </DropdownMenu.Portal>
    </DropdownMenu.Root>
  );
}

/** Shows a refusal as a toast, because the menu has closed by then. */
const reported = (asked: Promise<unknown>): void => void asked.catch((error: unknown) => errorToast(messageOf(error)));

/** Cuts or restores the link between this tab's seat and that one. */
function LinkItem({ seat }: { readonly seat: number }) {
  const { faults } = useTab();
  const self = useLiveView((view) => view.seat);
  const cut = useLiveView((view) => (self === null ? undefined : isCutBetween(view.faults, self, seat)));
  if (self === null || self === seat || !faults.seats().includes(self)) return null;
  return cut === undefined ? (
    <Item tone="text-fault" onSelect={() => reported(faults.inject({ type: "cut", seats: [seat] }, self))}>
      {`Cut the link to seat ${seat}`}
    </Item>
  ) : (
    <Item onSelect={() => reported(faults.heal(cut))}>{`Restore the link to seat ${seat}`}</Item>
  );
}

function Misbehaviours({ seat }: { readonly seat: number }) {
  const { faults } = useTab();
  const n = useLiveView(({ table }) => table?.n ?? 0);
  const active = useLiveView((view) => view.faults.filter((it) => it.seat === seat));
  const wordsOf = (fault: Fault) => (fault.type === "cut" ? "isolated" : describeFault(fault));
  return (
    <>
      <DropdownMenu.Separator className="my-1 h-px bg-line" />
      {faultChoices({ seat, n, isPractice: faults.practiceSeats().includes(seat) }).map((fault) => (
        <Item key={describeFault(fault)} tone="text-fault" onSelect={() => reported(faults.inject(fault, seat))}>
          {wordsOf(fault)}
        </Item>
      ))}
      {active.map((fault) => (
        <Item key={fault.id} onSelect={() => reported(faults.heal(fault))}>{`End: ${describeFault(fault.fault)}`}</Item>
      ))}
      <DropdownMenu.Separator className="my-1 h-px bg-line" />
    </>
  );
}

interface ItemProps {
  readonly children: string;
  readonly onSelect: () => void;
  readonly tone?: string;
}

const Item = ({ children, onSelect, tone }: ItemProps) => (
  <DropdownMenu.Item
    onSelect={onSelect}
    // In a narrow window the menu opens under the pointer, and Radix would take the end of that press for a choice.
    onPointerUp={(event) => event.preventDefault()}
    className={cn(
      "touchable flex h-8 cursor-default items-center rounded-md px-2 outline-none data-highlighted:bg-chosen",
      tone,
    )}
  >
    {children}
  </DropdownMenu.Item>
);
