"use client";
/** The form for a payment in ether or in one of the account's tokens. */
import { Send } from "lucide-react";
import { type FormEvent, useState } from "react";
import { Button } from "@/components/ui/button";
import { Field, Input } from "@/components/ui/field";
import { formatUnits, shortHex } from "@/extras/ethereum/page/selectors/etherText";
import { useChainFact } from "@/extras/ethereum/page/useEthereum";
import { assetOf, readAmount, readRecipient } from "@/extras/ethereum/page/wallet/payment";
import { type Token, tokenTransfer } from "@/extras/ethereum/page/wallet/token";
import { useAction } from "@/extras/ethereum/page/wallet/useWallet";
import type { WalletState } from "@/extras/ethereum/page/wallet/wallet";
import type { WalletProps } from "./accountCard";
import { Card, EndedHint, Refusal, SELECT, SealSwitch } from "./card";

export function PaymentCard({ wallet, state: { balance, tokens, others } }: WalletProps) {
  const [form, setForm] = useState({ to: "", amount: "", asset: "", isSealed: false, isTried: false });
  const change = (changes: Partial<typeof form>) => setForm((known) => ({ ...known, ...changes }));
  const sending = useAction();
  const hasEnded = useChainFact("hasEnded");
  const token = tokens.find(({ address }) => address === form.asset);
  const asset = assetOf(form.asset, balance, tokens);
  const [to, amount] = [readRecipient(form.to), asset.ok ? readAmount(form.amount, asset.value) : asset];

  function submit(event: FormEvent): void {
    event.preventDefault();
    if (!to.ok || !asset.ok || !amount.ok) return change({ isTried: true });
    const title = `Send ${formatUnits(amount.value, asset.value.decimals)} ${asset.value.symbol} to ${shortHex(to.value)}`;
    const request = token
      ? tokenTransfer(token.address, to.value, amount.value)
      : { to: to.value, value: amount.value };
    sending.run(async () => {
      await wallet.send(title, request, form.isSealed);
      change({ amount: "", isTried: false });
    });
  }

  return (
    <Card title="Send a payment">
      <form onSubmit={submit} noValidate className="flex flex-col gap-2">
        <Field
          label="Recipient"
          hint={others.length === 0 && "Any address, such as the account of another tab."}
          error={form.isTried && !to.ok ? to.error : undefined}
        >
          {(aria) => (
            <>
              <Input
                {...aria}
                value={form.to}
                onChange={({ target }) => change({ to: target.value })}
                placeholder="0x…"
                autoComplete="off"
                className="font-mono text-sm"
              />
              <OtherAccounts others={others} onChoose={(address) => change({ to: address })} />
            </>
          )}
        </Field>
        <div className="grid grid-cols-2 gap-3">
          <Field label="Amount" error={form.isTried && !amount.ok ? amount.error : undefined}>
            {(aria) => (
              <Input
                {...aria}
                value={form.amount}
                onChange={({ target }) => change({ amount: target.value })}
                placeholder="0.5"
                inputMode="decimal"
                autoComplete="off"
                className="font-mono text-sm"
              />
            )}
          </Field>
          <AssetField tokens={tokens} chosen={form.asset} onChoose={(address) => change({ asset: address })} />
        </div>
        <SealSwitch what="payment" isOn={form.isSealed} onChange={(isSealed) => change({ isSealed })} />
        <Button
          type="submit"
          disabled={hasEnded}
          variant={balance && !hasEnded ? "primary" : "secondary"}
          aria-disabled={sending.isRunning}
          className="self-start"
        >
          <Send /> Send
        </Button>
        {hasEnded && <EndedHint />}
      </form>
      <Refusal text={sending.refusal} />
    </Card>
  );
}

interface ChoiceProps {
  readonly onChoose: (address: string) => void;
}

const OtherAccounts = ({ others, onChoose }: ChoiceProps & Pick<WalletState, "others">) =>
  others.length > 0 && (
    <div className="flex flex-wrap items-center gap-1.5 text-faint text-xs">
      Your other tabs:
      {others.map(({ address, name }) => (
        <Button key={address} size="sm" title={address} className="max-w-full" onClick={() => onChoose(address)}>
          <span className="truncate">{name || shortHex(address)}</span>
        </Button>
      ))}
    </div>
  );

const AssetField = ({
  tokens,
  chosen,
  onChoose,
}: ChoiceProps & { readonly tokens: readonly Token[]; readonly chosen: string }) => (
  <Field label="Asset">
    {(aria) => (
      <select {...aria} value={chosen} onChange={({ target }) => onChoose(target.value)} className={SELECT}>
        <option value="">ETH</option>
        {chosen !== "" && !tokens.some(({ address }) => address === chosen) && (
          <option value={chosen}>Unlisted token</option>
        )}
        {tokens.map(({ address, symbol }) => (
          <option key={address} value={address}>{`${symbol} (${shortHex(address)})`}</option>
        ))}
      </select>
    )}
  </Field>
);
