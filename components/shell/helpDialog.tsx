"use client";
/** The list of shortcuts, from the same table that runs them. Each key can be changed in its place. */
import { type KeyboardEvent, useState } from "react";
import { useShell } from "@/components/navigation/shellState";
import { Button } from "@/components/ui/button";
import { Dialog } from "@/components/ui/dialog";
import { Kbd } from "@/components/ui/kbd";
import { setPreferences, usePreferences } from "@/lib/page/state/browser/preferences";
import { localMemory } from "@/lib/page/state/browser/storages";
import type { Command } from "./command";
import { groupsOf, useCommands } from "./commands";
import { isChangeable, validateKey } from "./ownKeys";

export function HelpDialog() {
  const { dialog, open } = useShell();
  const commands = useCommands().filter(({ shows }) => shows !== undefined);
  const own = usePreferences(({ keys }) => keys);
  const keep = (keys: Readonly<Record<string, string>>) => setPreferences({ keys }, localMemory());
  return (
    <Dialog
      open={dialog === "help"}
      onOpenChange={(isOpen) => open(isOpen ? "help" : null)}
      title="Shortcuts"
      description="Shortcuts are inactive while you type, and can be turned off under Display. Select a key below to change it."
    >
      <div className="columns-1 gap-8 sm:columns-2">
        {groupsOf(commands).map(([group, members]) => (
          <section key={group} aria-label={group} className="mb-6 break-inside-avoid">
            <h3 className="mb-1 text-muted text-sm">{group}</h3>
            <dl>
              {members.map((command) => (
                <div key={command.id} className="flex min-h-8 items-center justify-between gap-3 py-0.5">
                  <dt>{command.title}</dt>
                  <dd>
                    {isChangeable(command) ? (
                      <KeyField
                        command={command}
                        errorOf={(key) => validateKey(commands, command.id, key)}
                        onKey={(key) => keep({ ...own, [command.id]: key })}
                      />
                    ) : (
                      <Kbd keys={command.shows ?? ""} />
                    )}
                  </dd>
                </div>
              ))}
            </dl>
          </section>
        ))}
      </div>
      {Object.keys(own).length > 0 && (
        <Button className="mt-4" onClick={() => keep({})}>
          Restore default keys
        </Button>
      )}
    </Dialog>
  );
}

interface KeyFieldProps {
  readonly command: Command;
  readonly errorOf: (key: string) => string | undefined;
  readonly onKey: (key: string) => void;
}

/** A command's key as a button; pressed, it takes the next key. */
function KeyField({ command: { title, shows = "" }, errorOf, onKey }: KeyFieldProps) {
  const [isAsking, ask] = useState(false);
  const [error, setError] = useState<string | undefined>(undefined);
  const stop = () => {
    ask(false);
    setError(undefined);
  };
  function onKeyDown(event: KeyboardEvent): void {
    if (!isAsking || ["Tab", "Shift", "AltGraph", "Escape"].includes(event.key)) return;
    event.preventDefault();
    const found = errorOf(event.key);
    setError(found);
    if (found !== undefined) return;
    onKey(event.key);
    stop();
  }
  return (
    <span className="flex flex-col items-end">
      <button
        type="button"
        aria-label={isAsking ? `Press the new key for “${title}”` : `Change the key of “${title}”, ${shows}`}
        onClick={() => ask(true)}
        onKeyDown={onKeyDown}
        onBlur={stop}
        className="touchable rounded-sm px-1 py-0.5 text-sm hover:bg-hover"
      >
        {isAsking ? <span className="text-muted">Press a key …</span> : <Kbd keys={shows} />}
      </button>
      <span role="status" className="max-w-40 text-right text-fail text-xs">
        {error}
      </span>
    </span>
  );
}
