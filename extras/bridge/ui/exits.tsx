"use client";
/** The notice of a frozen portal, with every way in which the account gets its ether out. */
import { LogOut } from "lucide-react";
import { formatEther } from "@/extras/ethereum/page/selectors/etherText";
import { EndedNotice } from "@/extras/ethereum/ui/card";
import { type CardProps, DIGITS, OrderButton } from "./parts";

/** On a phone, the button that freezes the portal is a screen further down. */
const reveal = (notice: HTMLElement | null): void => void notice?.scrollIntoView({ block: "nearest" });

const LACKS_STATE =
  " This tab cannot read that output's state. If no gateway has it, start one from a validator's copy, which the command roundtable snapshot copy makes.";

export function Exits({ bridge, reading: { escapable, refundable, withdrawals } }: CardProps) {
  const mayClaim = withdrawals.some(({ stage }) => stage === "settled");
  const isOwed = escapable !== 0n || refundable > 0n || mayClaim;
  const next = bridge.isPractice ? "" : " Escape with the SDK's escapeBalance and refundDeposits.";
  const lacking = escapable === null ? LACKS_STATE : "";
  const text = `The portal pays the L2 balances of its last output, and returns later deposits.${isOwed ? next : " It owes this account nothing more."}${lacking}`;
  return (
    <div ref={reveal} className="scroll-mt-4">
      <EndedNotice text={text}>
        {bridge.isPractice && escapable !== 0n && (
          <OrderButton bridge={bridge} type="escape" variant="primary">
            <LogOut /> Escape{escapable !== null && ` with ${formatEther(escapable, DIGITS)}`}
          </OrderButton>
        )}
        {bridge.isPractice && refundable > 0n && (
          <OrderButton bridge={bridge} type="refund">
            Refund {formatEther(refundable, DIGITS)}
          </OrderButton>
        )}
        {bridge.isPractice && mayClaim && (
          <OrderButton bridge={bridge} type="claim">
            Claim on the L1
          </OrderButton>
        )}
      </EndedNotice>
    </div>
  );
}
