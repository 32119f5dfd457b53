"use client";
/** The parts that the cards of the Bridge view share. */
import type { ReactNode } from "react";
import { Button, type ButtonProps } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import type { PageBridge } from "@/extras/bridge/page/pageBridge";
import type { Reading } from "@/extras/bridge/page/reading";
import { formatEther } from "@/extras/ethereum/page/selectors/etherText";
import { useAction } from "@/extras/ethereum/page/wallet/useWallet";
import { Refusal } from "@/extras/ethereum/ui/card";

export interface CardProps {
  readonly bridge: PageBridge;
  readonly reading: Reading;
}

export const DIGITS = 4;
export const ROWS = "text-sm empty:hidden";
export const ROW = "flex min-h-7 items-center gap-2";

interface AmountProps {
  readonly wei: bigint;
  readonly isVoid?: boolean;
  readonly children: ReactNode;
}

export const Amount = ({ wei, isVoid = false, children }: AmountProps) => (
  <div>
    <p
      className={cn(
        "break-words font-semibold text-2xl tabular-nums tracking-tight",
        isVoid && "text-faint line-through",
      )}
    >
      {formatEther(wei, DIGITS)}
    </p>
    <p className="text-muted text-xs tabular-nums">{children}</p>
  </div>
);

export const Part = ({
  title,
  aside,
  children,
}: {
  readonly title: string;
  readonly aside?: ReactNode;
  readonly children: ReactNode;
}) => (
  <div className="flex flex-col gap-2 border-line border-t pt-3">
    <div className="flex items-baseline justify-between gap-2 text-xs">
      <h4 className="font-medium">{title}</h4>
      <span className="text-muted tabular-nums">{aside}</span>
    </div>
    {children}
  </div>
);

interface OrderProps extends Pick<CardProps, "bridge">, Pick<ButtonProps, "variant" | "children"> {
  readonly type: "fund" | "claim" | "freeze" | "escape" | "refund";
}

export function OrderButton({ bridge, type, ...rest }: OrderProps) {
  const { isRunning, refusal, run } = useAction();
  return (
    <>
      <Button {...rest} aria-disabled={isRunning} onClick={() => run(() => bridge.perform({ type }))} />
      <Refusal text={refusal} />
    </>
  );
}
