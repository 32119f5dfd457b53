"use client";
/** The account on each of the two chains, and the forms that move its ether. */
import { Droplet } from "lucide-react";
import { type FormEvent, type ReactNode, useState } from "react";
import { Badge } from "@/components/ui/badge";
import { Button } from "@/components/ui/button";
import { Input } from "@/components/ui/field";
import { describeParty } from "@/extras/bridge/page/inboxText";
import type { BridgeOrder } from "@/extras/bridge/scenarios/bridgeSight";
import { formatEther, formatWhole } from "@/extras/ethereum/page/selectors/etherText";
import { readAmount, readRecipient } from "@/extras/ethereum/page/wallet/payment";
import { useAction } from "@/extras/ethereum/page/wallet/useWallet";
import { Card, Refusal } from "@/extras/ethereum/ui/card";
import { Amount, type CardProps, DIGITS, OrderButton, Part, ROW, ROWS } from "./parts";

export function L1Card({ bridge, reading }: CardProps) {
  const { l1Balance, l2Balance, l1Block, view, isFrozen } = reading;
  return (
    <Card title={bridge.isPractice ? "Layer 1 · practice chain" : `Layer 1 · chain ${view.l1ChainId}`}>
      <Amount wei={l1Balance}>Your balance at block {formatWhole(l1Block)}</Amount>
      {bridge.isPractice && (
        <OrderButton bridge={bridge} type="fund" variant={l1Balance === 0n && !isFrozen ? "primary" : "secondary"}>
          <Droplet /> Get funds
        </OrderButton>
      )}
      {bridge.isPractice && !isFrozen && (
        <>
          <Part title="Deposit to the L2">
            <AmountForm
              bridge={bridge}
              verb="Deposit"
              balance={l1Balance}
              order={(wei) => ({ type: "deposit", wei })}
            />
          </Part>
          <Part title="Force a payment on the L2">
            <ForceForm bridge={bridge} balance={l2Balance} />
          </Part>
        </>
      )}
    </Card>
  );
}

const STAGES = {
  final: ["wait", "final"],
  signed: ["attest", "signed"],
  settled: ["commit", "on the L1"],
  paid: ["final", "paid"],
  undone: ["plain", "undone"],
} as const;

export function L2Card({ bridge, reading }: CardProps) {
  const { l2Balance, l2Block, withdrawals, isFrozen } = reading;
  return (
    <Card title="Layer 2 · this table">
      <Amount wei={l2Balance} isVoid={isFrozen}>
        {isFrozen
          ? "The chain has ended, so this balance no longer counts."
          : `Your balance at block ${formatWhole(l2Block)}`}
      </Amount>
      {bridge.isPractice && !isFrozen && (
        <Part title="Withdraw to the L1">
          <AmountForm
            bridge={bridge}
            verb="Withdraw"
            balance={l2Balance}
            order={(wei) => ({ type: "withdraw", wei })}
          />
        </Part>
      )}
      <Part title="Your withdrawals">
        {withdrawals.length === 0 && <p className="text-muted text-sm">None yet.</p>}
        <ul aria-label="Withdrawals" className={ROWS}>
          {withdrawals.map(({ withdrawalHash, value, target, stage }) => (
            <li key={withdrawalHash} className={ROW}>
              <span className="flex-1 tabular-nums">
                {formatEther(value, DIGITS)}
                <span className="text-muted"> to {describeParty(target, reading.account)}</span>
              </span>
              <Badge tone={STAGES[stage][0]}>{STAGES[stage][1]}</Badge>
            </li>
          ))}
        </ul>
        {bridge.isPractice && !isFrozen && withdrawals.some(({ stage }) => stage === "settled") && (
          <OrderButton bridge={bridge} type="claim" variant="primary">
            Claim on the L1
          </OrderButton>
        )}
      </Part>
    </Card>
  );
}

interface FormProps extends Pick<CardProps, "bridge"> {
  readonly balance: bigint;
}

interface AmountFormProps extends FormProps {
  readonly verb: string;
  /** Null if another field is invalid. */
  order(wei: bigint): BridgeOrder | null;
  readonly children?: (isTried: boolean) => ReactNode;
}

const INPUT = { autoComplete: "off", className: "min-w-0 font-mono text-sm" };

function AmountForm({ bridge, verb, balance, order, children }: AmountFormProps) {
  const [{ text, isTried }, setForm] = useState({ text: "", isTried: false });
  const sending = useAction();
  const amount = readAmount(text, { symbol: "ETH", decimals: 18, balance });
  function submit(event: FormEvent): void {
    event.preventDefault();
    const given = amount.ok ? order(amount.value) : null;
    setForm({ text, isTried: given === null });
    if (given !== null) sending.run(() => bridge.perform(given).then(() => setForm({ text: "", isTried: false })));
  }
  return (
    <form aria-label={verb} onSubmit={submit} noValidate className="flex flex-col gap-2">
      {children?.(isTried)}
      <div className="flex gap-2">
        <Input
          {...INPUT}
          aria-label="Amount in ETH"
          aria-invalid={isTried && !amount.ok}
          placeholder="ETH"
          inputMode="decimal"
          value={text}
          onChange={({ target }) => setForm({ text: target.value, isTried })}
        />
        <Button type="submit" aria-disabled={sending.isRunning} className="w-24">
          {verb}
        </Button>
      </div>
      <Refusal text={isTried && !amount.ok ? amount.error : sending.refusal} />
    </form>
  );
}

function ForceForm(props: FormProps) {
  const [text, setText] = useState("");
  const to = readRecipient(text);
  return (
    <AmountForm {...props} verb="Force" order={(wei) => (to.ok ? { type: "force", to: to.value, wei } : null)}>
      {(isTried) => (
        <>
          <Input
            {...INPUT}
            aria-label="Recipient"
            aria-invalid={isTried && !to.ok}
            placeholder="Recipient 0x…"
            value={text}
            onChange={({ target }) => setText(target.value)}
          />
          <Refusal text={isTried && !to.ok ? to.error : null} />
        </>
      )}
    </AmountForm>
  );
}
