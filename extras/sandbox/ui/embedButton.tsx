"use client";
/** Copies the `<iframe>` that shows this run on another site. */
import { Code } from "lucide-react";
import { useThemeChoice } from "@/components/theme/useThemeChoice";
import { CopyButton } from "@/components/ui/copyButton";
import { toast } from "@/components/ui/toaster";
import { Tooltip } from "@/components/ui/tooltip";
import { embedCode } from "@/extras/sandbox/page/embed";
import type { Sandbox } from "@/extras/sandbox/page/sandboxClient";
import { useTab } from "@/lib/page/state/useTab";
import { SETTINGS, type Settings } from "@/lib/validator/port/sandbox";

export function EmbedButton({ sandbox }: { readonly sandbox: Sandbox }) {
  const { lab, payments } = useTab();
  const { theme } = useThemeChoice();
  function code(): string {
    const { status } = sandbox.store.getState();
    const { payments: _, ...initial } = status?.instant.settings ?? SETTINGS;
    const settings: Settings = { ...initial, ...status?.network, ...(payments?.isOn() && { payments: true }) };
    const scenario = lab.store.getState().play?.scenario.id ?? null;
    const { protocol, origin, pathname } = window.location;
    if (protocol === "file:") {
      // A USB stick has another path on the next computer.
      toast("Keep this file in the folder of your slides", { description: "The frame refers to it by its name." });
      return embedCode(`.${pathname.slice(pathname.lastIndexOf("/"))}`, { settings, scenario, theme });
    }
    if (protocol !== "https:")
      toast("Other people may be unable to load this frame", {
        description: `Its address is ${origin}. For a public site, publish the files of “roundtable export-sandbox” there, and press Embed in that copy.`,
      });
    return embedCode(origin + pathname, { settings, scenario, theme });
  }
  return (
    <Tooltip label="Copies an <iframe> with these settings and this scenario">
      <span>
        <CopyButton size="sm" variant="ghost" label="Embed" text={code} icon={<Code />}>
          Embed
        </CopyButton>
      </span>
    </Tooltip>
  );
}
