"use client";
/** The controls of a sandbox: its clock, a link to the moment, and the debugger behind Settings. */
import { GitFork, Pause, Play, RotateCcw, Settings2, SkipForward, StepForward, Waypoints } from "lucide-react";
import { useId, useState } from "react";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { CopyButton } from "@/components/ui/copyButton";
import { Popover } from "@/components/ui/popover";
import { Slider } from "@/components/ui/slider";
import { Tooltip } from "@/components/ui/tooltip";
import type { Sandbox } from "@/extras/sandbox/page/sandboxClient";
import { formatPosition, stepPosition } from "@/lib/page/state/history/position";
import { useLiveView, useTab } from "@/lib/page/state/useTab";
import { seatName } from "@/lib/trace/selectors/rounds";
import { LOSS_PERCENT_MAX, type Network, type SandboxStatus, SETTINGS } from "@/lib/validator/port/sandbox";
import { formatInstant, whyNoLink } from "@/lib/validator/port/sandboxLink";
import { EmbedButton } from "./embedButton";
import { Rewind } from "./rewind";
import { SettingsMenu } from "./settingsMenu";
import { useSandboxState } from "./useSandbox";

export interface ClockBarProps {
  readonly sandbox: Sandbox;
  /** Whether the address names a moment after the table's beginning. */
  readonly isMoment: boolean;
  readonly onFork: () => void;
  /** Called with the query of other settings. */
  readonly onOpen: (query: string) => void;
}

const SPEEDS = [0.001, 0.01, 0.1, 0.25, 0.5, 1, 2, 5, 20, 100] as const;

export function ClockBar({ sandbox, ...rest }: ClockBarProps) {
  const failed = useSandboxState(sandbox, (state) => state.failed);
  const isOpen = useSandboxState(sandbox, ({ status }) => status !== null);
  return (
    <section aria-label="Sandbox clock" className="border-fault/40 border-b border-dashed bg-panel px-3 py-1.5 text-sm">
      <LinkWarnings sandbox={sandbox} />
      {isOpen ? (
        <Controls sandbox={sandbox} {...rest} />
      ) : (
        failed === null && <p className="text-muted">Opening the sandbox …</p>
      )}
    </section>
  );
}

function Controls({ sandbox, isMoment, onFork, onOpen }: ClockBarProps) {
  // A link to a moment opens the debugger, which says what moment it is.
  const [isDebugging, setDebugging] = useState(isMoment);
  return (
    <>
      <div className="flex flex-wrap items-center gap-2">
        <b className="font-semibold text-fault">Sandbox</b>
        <Drive sandbox={sandbox} />
        <span className="ml-auto flex flex-wrap items-center gap-1">
          <span className={cn("flex flex-wrap items-center gap-1", !isDebugging && "max-sm:hidden")}>
            <EmbedButton sandbox={sandbox} />
            <LinkButton sandbox={sandbox} />
          </span>
          <Button
            size="sm"
            variant={isDebugging ? "secondary" : "ghost"}
            aria-expanded={isDebugging}
            onClick={() => setDebugging(!isDebugging)}
          >
            <Settings2 /> <span className="max-sm:sr-only">Settings</span>
          </Button>
        </span>
      </div>
      {isDebugging && (
        <div className="mt-1.5 flex flex-wrap items-center gap-2 border-line border-t pt-1.5">
          <Steps sandbox={sandbox} />
          <Rewind sandbox={sandbox} />
          <Reached sandbox={sandbox} />
          <SeatSelect sandbox={sandbox} />
          <span className="flex flex-wrap items-center gap-1 md:ml-auto">
            <Digest sandbox={sandbox} />
            <NetworkMenu sandbox={sandbox} />
            <Button size="sm" variant="ghost" onClick={onFork}>
              <GitFork /> Fork
            </Button>
            <Settings sandbox={sandbox} onOpen={onOpen} />
          </span>
        </div>
      )}
    </>
  );
}

interface PartProps {
  readonly sandbox: Sandbox;
}

export function LinkWarnings({ sandbox }: PartProps) {
  const failed = useSandboxState(sandbox, (state) => state.failed);
  const warnings = useSandboxState(sandbox, (state) => state.warnings);
  return (
    <>
      {failed !== null && <p className="text-fail">{`The sandbox has stopped: ${failed}. Reload to restart it.`}</p>}
      {warnings.length > 0 && <p className="text-warn">{`Parts of the link were invalid: ${warnings.join("; ")}.`}</p>}
    </>
  );
}

export function RunButton({ sandbox }: PartProps) {
  const isRunning = useSandboxState(sandbox, ({ status }) => (status?.speed ?? 0) > 0);
  const isHalted = useSandboxState(sandbox, ({ status }) => Boolean(status?.view.halt));
  // P24: a table that has halted over a fork never goes on.
  if (isHalted)
    return (
      <Button size="sm" variant="primary" onClick={sandbox.startOver}>
        <RotateCcw /> Start over
      </Button>
    );
  return (
    <Button size="sm" onClick={() => sandbox.run(isRunning ? 0 : 1)}>
      {isRunning ? <Pause /> : <Play />} {isRunning ? "Freeze" : "Run"}
    </Button>
  );
}

export function Drive({ sandbox }: PartProps) {
  const speed = useSandboxState(sandbox, ({ status }) => status?.speed ?? 0);
  const isRunning = speed > 0;
  return (
    <span className="flex flex-wrap items-center gap-1">
      <RunButton sandbox={sandbox} />
      <label className="flex items-center gap-1.5">
        <span className="sr-only">Speed</span>
        <select
          aria-label="Speed"
          className="touchable h-7 rounded-md border border-line bg-raised px-1"
          value={isRunning ? speed : 1}
          onChange={({ target }) => sandbox.run(Number(target.value))}
        >
          {SPEEDS.map((value) => (
            <option key={value} value={value}>
              {value < 0.1 ? `1/${1 / value}×` : `${value}×`}
            </option>
          ))}
        </select>
      </label>
    </span>
  );
}

export const Steps = ({ sandbox }: PartProps) => (
  <span className="flex gap-1">
    <Tooltip label="One event">
      <Button
        size="icon"
        variant="ghost"
        aria-label="Step one event"
        data-repeats
        onClick={() => sandbox.step("event")}
      >
        <StepForward />
      </Button>
    </Tooltip>
    <Tooltip label="To the next round">
      <Button
        size="icon"
        variant="ghost"
        aria-label="Step one round"
        data-repeats
        onClick={() => sandbox.step("round")}
      >
        <SkipForward />
      </Button>
    </Tooltip>
  </span>
);

/** The speed that is reached. */
function Reached({ sandbox }: PartProps) {
  const pace = useSandboxState(sandbox, ({ status }) => status?.pace ?? 0);
  if (pace === 0) return null;
  return <span className="w-14 text-faint text-xs tabular-nums">{`${pace.toFixed(pace < 0.1 ? 3 : 1)}×`}</span>;
}

function SeatSelect({ sandbox }: PartProps) {
  const seat = useSandboxState(sandbox, ({ status }) => status?.seat ?? 0);
  const names = useLiveView((view) => view.table?.validators.map((_, each) => seatName(view, each)) ?? []);
  return (
    <label className="flex items-center gap-1.5 text-muted">
      as
      <select
        className="touchable h-7 rounded-md border border-line bg-raised px-1 text-ink"
        aria-label="as seat"
        value={seat}
        onChange={({ target }) => sandbox.observe(Number(target.value))}
      >
        {names.map((name, each) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: A seat is its number.
          <option key={each} value={each}>
            {name}
          </option>
        ))}
      </select>
    </label>
  );
}

function Digest({ sandbox }: PartProps) {
  const digest = useSandboxState(sandbox, ({ status }) => status?.digest ?? "");
  return (
    <Tooltip label="Equal digests mean identical runs, event by event, on any machine">
      <code className="font-mono text-faint text-xs max-sm:hidden" data-digest={digest}>
        {digest}
      </code>
    </Tooltip>
  );
}

function Settings({ sandbox, onOpen }: PartProps & Pick<ClockBarProps, "onOpen">) {
  const settings = useSandboxState(sandbox, ({ status }) => ({
    ...(status?.instant.settings ?? SETTINGS),
    ...status?.network,
  }));
  return <SettingsMenu settings={settings} onOpen={onOpen} />;
}

function LinkButton({ sandbox }: PartProps) {
  const { roundStepper } = useTab();
  function query(): string {
    const { held } = roundStepper.store.getState();
    const run = formatInstant((sandbox.store.getState().status as SandboxStatus).instant);
    return held === null ? `${run}` : `${run}&${formatPosition(stepPosition(held))}`;
  }
  const why = useSandboxState(sandbox, ({ status }) => (status === null ? null : whyNoLink(status.instant)));
  const id = useId();
  return (
    <>
      <CopyButton
        size="sm"
        variant="ghost"
        label="Copy a link to this moment"
        text={() => new URL(`?${query()}`, window.location.href).href}
        disabled={why !== null}
        aria-describedby={why === null ? undefined : id}
      />
      {why !== null && (
        <span id={id} className="text-faint text-xs">
          {`Cannot create a link to this moment: ${why}.`}
        </span>
      )}
    </>
  );
}

/** Longer than the way round the earth. */
const SLIDER_MS_MAX = 1_000;

/**
 * Sliders for the delay and loss of all links. A change is recorded as a command, so rewinding undoes it and a link
 * repeats it.
 */
function NetworkMenu({ sandbox }: { readonly sandbox: Sandbox }) {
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
