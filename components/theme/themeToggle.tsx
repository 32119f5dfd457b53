"use client";
/** A button that switches between the system's, the light and the dark theme. */
import { Monitor, Moon, Sun } from "lucide-react";
import { Button } from "@/components/ui/button";
import { Tooltip } from "@/components/ui/tooltip";
import { useThemeChoice } from "./useThemeChoice";

const ICONS = { system: Monitor, light: Sun, dark: Moon } as const;

export function ThemeToggle() {
  const { theme, next, setTheme } = useThemeChoice();
  const Icon = ICONS[theme];
  return (
    <Tooltip label={`Theme: ${theme}`}>
      <Button
        variant="ghost"
        size="icon"
        aria-label={`Theme: ${theme}. Switch to ${next}`}
        data-repeats
        onClick={() => setTheme(next)}
      >
        <Icon />
      </Button>
    </Tooltip>
  );
}
