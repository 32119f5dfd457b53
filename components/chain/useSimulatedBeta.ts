"use client";
/** The random value of a sandbox's block. Only the sandbox can compute it from a simulated VRF proof. */
import { useEffect, useState } from "react";
import { useTab } from "@/lib/page/state/useTab";
import type { BlockDetail } from "@/lib/protocol/chain/proof";

/** Undefined at a real table; null until the sandbox has responded. */
export function useSimulatedBeta(detail: BlockDetail): string | null | undefined {
  const { checkSimulated } = useTab();
  const [beta, setBeta] = useState<string | null>(null);
  useEffect(() => {
    void checkSimulated?.(detail).then((checked) => setBeta(checked.beta));
  }, [checkSimulated, detail]);
  return checkSimulated && beta;
}
