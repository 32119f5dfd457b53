"use client";
/**
 * Sliders for the delay and loss of all links. A change is recorded as a command, so rewinding undoes it and a link
 * repeats it.
 */
import { Waypoints } from "lucide-react";
import { Button } from "@/components/ui/button";
import { Popover } from "@/components/ui/popover";
import { Slider } from "@/components/ui/slider";
import type { Sandbox } from "@/extras/sandbox/page/sandboxClient";
import { LOSS_PERCENT_MAX, type Network, SETTINGS } from "@/lib/validator/port/sandbox";
import { useSandboxState } from "./useSandbox";

/** Longer than the way round the earth. */
const SLIDER_MS_MAX = 1_000;

export function NetworkMenu({ sandbox }: { readonly sandbox: Sandbox }) {
  const network = useSandboxState(sandbox, ({ status }) => status?.network ?? SETTINGS);
  const set = (change: Partial<Network>) => void sandbox.perform({ type: "network", ...network, ...change });
  return (
    <Popover
      label="Network conditions"
      trigger={
        <Button size="sm" variant="ghost">
          <Waypoints /> {`${network.delayMs} ms, ${network.lossPercent} %`}
          <span className="sr-only">delay and loss of every link</span>
        </Button>
      }
    >
      <p className="mb-2 text-muted text-sm">
        Sets the mean message delay and the loss rate of every link, from now on.
      </p>
      <Slider
        label="Delay"
        value={network.delayMs}
        max={SLIDER_MS_MAX}
        step={5}
        words={(delayMs) => `${delayMs} ms`}
        onCommit={(delayMs) => set({ delayMs })}
      />
      <Slider
        label="Loss"
        value={network.lossPercent}
        max={LOSS_PERCENT_MAX}
        step={1}
        words={(percent) => `${percent} %`}
        onCommit={(lossPercent) => set({ lossPercent })}
      />
    </Popover>
  );
}
