"use client";
/** The table's menu: the actions that are too rare for a button of their own. */
import { EllipsisVertical } from "lucide-react";
import { DropdownMenu } from "radix-ui";
import { Fragment, useRef } from "react";
import { useRoutes } from "@/components/navigation/routes";
import { Button } from "@/components/ui/button";
import { useIsTile } from "@/components/ui/useWide";
import { useCommands } from "./commands";

/** The IDs of commands, in groups. */
const GROUPS = [
  ["share", "moment", "export"],
  ["seat-table", "split", "start-over"],
  ["display", "theme", "help", "search", "manual"],
] as const;

const ITEM =
  "touchable flex h-8 tile:h-6 cursor-default items-center justify-between gap-6 rounded-md px-2 outline-none data-highlighted:bg-chosen";

export function TableMenu() {
  const [isTile, routes] = [useIsTile(), useRoutes()];
  const chosen = useRef<(() => void) | null>(null);
  return (
    <DropdownMenu.Root modal={false}>
      <DropdownMenu.Trigger asChild>
        <Button variant="ghost" size="icon" aria-label="Table menu">
          <EllipsisVertical />
        </Button>
      </DropdownMenu.Trigger>
      <DropdownMenu.Portal>
        <DropdownMenu.Content
          align="end"
          sideOffset={6}
          collisionPadding={8}
          // In a low window the menu scrolls, and a region that scrolls must be focusable.
          tabIndex={0}
          // The command runs when the focus is back on the button, to which a dialog returns it.
          onCloseAutoFocus={() => {
            if (chosen.current !== null) queueMicrotask(chosen.current);
            chosen.current = null;
          }}
          className="z-50 max-h-(--radix-dropdown-menu-content-available-height) min-w-56 max-w-(--radix-dropdown-menu-content-available-width) tile:grid tile:grid-cols-[repeat(3,auto)] overflow-y-auto rounded-lg border border-line bg-raised p-1 text-sm shadow-pop"
        >
          <Items
            onChoose={(run) => {
              chosen.current = run;
            }}
          />
          {isTile && routes !== null && (
            <DropdownMenu.Item asChild className={ITEM}>
              <routes.HomeLink>Start page</routes.HomeLink>
            </DropdownMenu.Item>
          )}
        </DropdownMenu.Content>
      </DropdownMenu.Portal>
    </DropdownMenu.Root>
  );
}

function Items({ onChoose }: { readonly onChoose: (run: () => void) => void }) {
  const commands = useCommands();
  const views = commands.map(({ id }) => id).filter((id) => id.startsWith("view-"));
  // A tile has no other buttons for these.
  const all = useIsTile() ? [views, ["freeze", "present"], ...GROUPS] : GROUPS;
  const groups = all.map((ids) => ids.flatMap((id) => commands.filter((command) => command.id === id)));
  return groups
    .filter((group) => group.length > 0)
    .map((group, at) => (
      <Fragment key={group[0]?.id}>
        {at > 0 && <DropdownMenu.Separator className="col-span-full my-1 h-px bg-line" />}
        {group.map(({ id, title, shows, run }) => (
          <DropdownMenu.Item key={id} onSelect={() => onChoose(run)} className={ITEM}>
            {id === "display" ? "Display" : title}
            <span aria-hidden className="font-mono text-faint text-xs pointer-coarse:hidden">
              {shows}
            </span>
          </DropdownMenu.Item>
        ))}
      </Fragment>
    ));
}
