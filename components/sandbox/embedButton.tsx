"use client";
/** Copies the `<iframe>` that shows this run on another site. */
import { Code } from "lucide-react";
import { useThemeChoice } from "@/components/theme/useThemeChoice";
import { CopyButton } from "@/components/ui/copyButton";
import { toast } from "@/components/ui/toaster";
import { Tooltip } from "@/components/ui/tooltip";
import { embedCode } from "@/lib/page/state/sandbox/embed";
import type { Sandbox } from "@/lib/page/state/sandbox/sandboxClient";
import { useTab } from "@/lib/page/state/useTab";
import { SETTINGS, type Settings } from "@/lib/port/sandbox";

export function EmbedButton({ sandbox }: { readonly sandbox: Sandbox }) {
  const { lab, payments } = useTab();
  const { theme } = useThemeChoice();
  function code(): string {
    const { standing } = sandbox.store.getState();
    const { payments: _, ...initial } = standing?.instant.settings ?? SETTINGS;
    const settings: Settings = { ...initial, ...standing?.network, ...(payments?.isOn() && { payments: true }) };
    const scenario = lab.store.getState().play?.scenario.id ?? null;
    if (window.location.protocol !== "https:")
      toast("Other people may be unable to load this frame", {
        description: `Its address is ${window.location.origin}. For a public site, publish the files of “roundtable export-sandbox” there, and press Embed in that copy.`,
      });
    return embedCode(window.location.origin + window.location.pathname, { settings, scenario, theme });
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
