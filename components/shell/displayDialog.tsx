"use client";

/** The dialog for the user's preferences. */

import { useShell } from "@/components/navigation/shellState";
import { THEMES, useThemeChoice } from "@/components/theme/useThemeChoice";
import { Dialog } from "@/components/ui/dialog";
import { Segmented } from "@/components/ui/segmented";
import { toast } from "@/components/ui/toaster";
import { MOTIONS, type Preferences, setPreferences, usePreferences } from "@/lib/page/state/browser/preferences";
import { localMemory } from "@/lib/page/state/browser/storages";
import { mayNotify } from "./notifier";

const capital = (word: string): string => word.charAt(0).toUpperCase() + word.slice(1);
const set = (change: Partial<Preferences>): void => setPreferences(change, localMemory());

export function DisplayDialog() {
  const { dialog, open } = useShell();
  const { theme, setTheme } = useThemeChoice();
  const { motion, shortcuts, notify, projector, prune } = usePreferences((preferences) => preferences);
  return (
    <Dialog open={dialog === "display"} onOpenChange={(isOpen) => open(isOpen ? "display" : null)} title="Display">
      <div className="flex flex-col gap-5">
        <Setting label="Theme">
          <Segmented
            label="Theme"
            value={theme}
            onChange={setTheme}
            options={THEMES.map((value) => ({ value, label: capital(value) }))}
          />
        </Setting>
        <Setting label="Motion">
          <Segmented
            label="Motion"
            value={motion}
            onChange={(next) => set({ motion: next })}
            options={MOTIONS.map((value) => ({ value, label: capital(value) }))}
          />
        </Setting>
        <Setting label="Single-key shortcuts">
          <OnOff label="Shortcuts" isOn={shortcuts} onChange={(isOn) => set({ shortcuts: isOn })} />
        </Setting>
        <Setting label="Notifications while the page is hidden">
          <OnOff label="Notifications" isOn={notify} onChange={(isOn) => void notifyFrom(isOn)} />
        </Setting>
        <Setting label="Projector size">
          <OnOff label="Projector" isOn={projector} onChange={(isOn) => set({ projector: isOn })} />
        </Setting>
        <Setting label="Stored history">
          <Segmented
            label="Stored history"
            value={prune ? "recent" : "fit"}
            onChange={(value) => set({ prune: value === "recent" })}
            options={[
              { value: "fit", label: "All that fits" },
              { value: "recent", label: "Recent only" },
            ]}
          />
          <p className="text-muted text-sm sm:col-span-2">
            “Recent only” keeps the newest 5.2 million transactions by default, so it deletes nothing from a table with
            fewer. From the next reload, it permanently deletes older blocks from this browser. Your validator keeps
            voting, but cannot show or prove their transactions. An Ethereum chain keeps its current state. Tables of
            genesis version 1 or 2, and Ethereum chains without state certificates, keep every block.
          </p>
        </Setting>
      </div>
    </Dialog>
  );
}

/** They tell when an own transaction is final, and when the own validator has stopped. */
async function notifyFrom(isOn: boolean): Promise<void> {
  const may = isOn && (await mayNotify());
  set({ notify: may });
  if (isOn && !may)
    toast("Notifications are not available", {
      description: "They require https or localhost, and your permission in the browser's site settings.",
    });
}

const Setting = ({ label, children }: { readonly label: string; readonly children: React.ReactNode }) => (
  <div className="grid items-center gap-x-6 gap-y-2 sm:grid-cols-[1fr_18rem]">
    <span className="font-medium">{label}</span>
    {children}
  </div>
);

interface OnOffProps {
  readonly label: string;
  readonly isOn: boolean;
  readonly onChange: (isOn: boolean) => void;
}

const OnOff = ({ label, isOn, onChange }: OnOffProps) => (
  <Segmented
    label={label}
    value={isOn ? "on" : "off"}
    onChange={(value) => onChange(value === "on")}
    options={[
      { value: "on", label: "On" },
      { value: "off", label: "Off" },
    ]}
  />
);
