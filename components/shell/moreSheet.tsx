"use client";
/** The actions that do not fit into the bar of a phone. */

import { useViewId } from "@/components/navigation/address";
import { useShell } from "@/components/navigation/shellState";
import { Button } from "@/components/ui/button";
import { Sheet } from "@/components/ui/sheet";
import { useCommands } from "./commands";
import { SelfActions } from "./selfMenu";
import { THUMB_VIEWS, useViews } from "./views";

export function MoreSheet() {
  const { dialog, open } = useShell();
  const [, go] = useViewId();
  const views = useViews();
  const commands = useCommands().filter(({ id }) =>
    ["share", "moment", "theme", "display", "export", "freeze", "manual"].includes(id),
  );
  return (
    <Sheet open={dialog === "more"} onOpenChange={(isOpen) => open(isOpen ? "more" : null)} title="More">
      <div className="grid grid-cols-2 gap-2">
        {views
          .filter((view) => !THUMB_VIEWS.includes(view))
          .map(({ id, label, icon: Icon }) => (
            <Button
              key={id}
              onClick={() => {
                go(id);
                open(null);
              }}
            >
              <Icon /> {label}
            </Button>
          ))}
        {commands.map(({ id, title, run }) => (
          <Button
            key={id}
            className="h-auto min-h-11 whitespace-normal! py-2"
            onClick={() => {
              open(null);
              run();
            }}
          >
            {title}
          </Button>
        ))}
      </div>
      <div className="mt-4 border-line border-t pt-4">
        <SelfActions onDone={() => open(null)} />
      </div>
    </Sheet>
  );
}
