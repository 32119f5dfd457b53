"use client";
/** Injects a fault into a seat of this page, and keeps the reason if it is refused. */
import { useState } from "react";
import { messageOf } from "@/lib/base/messageOf";
import { useTab } from "@/lib/page/state/useTab";
import type { Fault } from "@/lib/trace/fault";

export interface Injecting {
  /** Resolves to false if the fault was refused. */
  readonly inject: (seat: number, fault: Fault) => Promise<boolean>;
  /** Why the last one was refused. */
  readonly refused: string | null;
}

export function useInject(): Injecting {
  const { faults } = useTab();
  const [refused, setRefused] = useState<string | null>(null);
  return {
    refused,
    async inject(seat, fault) {
      setRefused(null);
      try {
        await faults.inject(fault, seat);
        return true;
      } catch (error) {
        setRefused(messageOf(error));
        return false;
      }
    },
  };
}
