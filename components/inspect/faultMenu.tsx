"use client";
/** Injects faults into a validator of this page. */
import { type Injecting, useInject } from "@/components/faults/useInject";
import { Button } from "@/components/ui/button";
import { Slider } from "@/components/ui/slider";
import { faultChoices, othersOf } from "@/lib/page/selectors/faultChoices";
import { useLiveView, useTab } from "@/lib/page/state/useTab";
import type { Fault } from "@/lib/trace/fault";
import { describeFault } from "@/lib/trace/selectors/faultText";
import { Section } from "./rows";

/** Links that are offered at a large table. */
const LINKS_MAX = 16;

export function FaultMenu({ seat }: { readonly seat: number }) {
  const { faults, isSandbox } = useTab();
  const { inject, refused } = useInject();
  const n = useLiveView(({ table }) => table?.n ?? 0);
  // Renders again with each block, because practice seats may come and go.
  useLiveView(({ tip }) => tip.height);
  if (!faults.seats().includes(seat)) return null;
  const others = othersOf({ seat, n });
  // Delay and loss have sliders.
  const choices = faultChoices({ seat, n, isPractice: faults.practiceSeats().includes(seat) }).filter(
    ({ type }) => type !== "delay" && type !== "loss",
  );
  return (
    <Section title={`Inject a fault, ${isSandbox === true ? "until it is healed" : "for five minutes at most"}`}>
      <div className="flex flex-wrap gap-1.5">
        {choices.map((fault) => (
          <Button key={describeFault(fault)} size="sm" className="text-fault!" onClick={() => inject(seat, fault)}>
            {fault.type === "cut" ? "isolated" : describeFault(fault)}
          </Button>
        ))}
      </div>
      <DelayAndLoss seat={seat} inject={inject} />
      {others.length > 1 && (
        <div className="mt-2 flex flex-wrap items-center gap-1.5 text-sm">
          <span className="text-muted">Cut the link to seat</span>
          {others.slice(0, LINKS_MAX).map((other) => (
            <Button
              key={other}
              size="sm"
              variant="ghost"
              aria-label={`Cut the link to seat ${other}`}
              onClick={() => inject(seat, { type: "cut", seats: [other] })}
            >
              {other}
            </Button>
          ))}
        </div>
      )}
      {refused !== null && (
        <p role="alert" className="mt-2 text-sm text-warn">
          {refused}
        </p>
      )}
    </Section>
  );
}

/** Sliders for the delay and loss of what the seat sends; 0 ends the fault. */
function DelayAndLoss({ seat, inject }: { readonly seat: number } & Pick<Injecting, "inject">) {
  const { faults } = useTab();
  const active = useLiveView((view) => view.faults.filter((it) => it.seat === seat));
  const found = <T extends "delay" | "loss">(type: T) =>
    active.findLast((it): it is typeof it & { readonly fault: Extract<Fault, { type: T }> } => it.fault.type === type);
  const set = async (type: "delay" | "loss", fault: Fault | null) => {
    for (const known of active) if (known.fault.type === type) await faults.heal(known);
    if (fault !== null) await inject(seat, fault);
  };
  return (
    <div className="mt-3 flex flex-col gap-1">
      <Slider
        label="Delay"
        value={found("delay")?.fault.delayMs ?? 0}
        max={2_000}
        step={10}
        words={(delayMs) => `${delayMs} ms`}
        onCommit={(delayMs) => void set("delay", delayMs === 0 ? null : { type: "delay", delayMs })}
      />
      <Slider
        label="Loss"
        value={found("loss")?.fault.percent ?? 0}
        max={90}
        step={1}
        words={(percent) => `${percent} %`}
        onCommit={(percent) => void set("loss", percent === 0 ? null : { type: "loss", percent })}
      />
    </div>
  );
}
