"use client";
/** The form of a function or constructor: a field for each parameter, and one for ether if it is payable. */
import { type FormEvent, type ReactNode, useState } from "react";
import { flushSync } from "react-dom";
import { Button } from "@/components/ui/button";
import { Field, Input } from "@/components/ui/field";
import type { AbiType, Callable } from "@/extras/ethereum/page/contracts/abi";
import { labelOf } from "@/extras/ethereum/page/contracts/codec";
import { blankForm, type Encoded, exampleOf, readForm } from "@/extras/ethereum/page/contracts/inputs";
import { useChainFact } from "@/extras/ethereum/page/useEthereum";
import { EndedHint, SELECT, SealSwitch } from "@/extras/ethereum/ui/card";

/** For a field that takes an address, a number or bytes. */
export const CODE_FIELD = {
  autoComplete: "off",
  className: "font-mono text-sm",
} as const;

interface CallFormProps {
  readonly callable: Callable;
  /** Of the sender, in wei. */
  readonly balance: bigint | null;
  /** The form sends a transaction. Otherwise it only reads. */
  readonly sends?: boolean;
  readonly isRunning?: boolean;
  readonly onSubmit: (encoded: Encoded, isSealed: boolean) => void;
  readonly onEdit?: () => void;
  /** The content of the button. */
  readonly children: ReactNode;
}

export function CallForm(props: CallFormProps) {
  const { callable, balance, sends = false, isRunning = false, onSubmit, onEdit, children } = props;
  const [typed, setTyped] = useState(() => blankForm(callable));
  const [isTried, setTried] = useState(false);
  const [isSealed, setSealed] = useState(false);
  const isOver = useChainFact("hasEnded") && sends;
  const read = readForm(callable, typed, balance ?? 0n);
  const faults = isTried && !read.ok ? read.error : null;

  function submit(event: FormEvent<HTMLFormElement>): void {
    event.preventDefault();
    flushSync(() => setTried(!read.ok));
    if (read.ok) onSubmit(read.value, isSealed);
    else event.currentTarget.querySelector<HTMLElement>("[aria-invalid=true]")?.focus();
  }

  return (
    <form onSubmit={submit} onChange={onEdit} noValidate className="flex flex-col gap-2">
      {[...callable.inputs.entries()].map(([at, { name, type }]) => (
        <ArgumentField
          key={at}
          label={labelOf(name, at)}
          type={type}
          text={typed.args[at] ?? ""}
          error={faults?.args[at]}
          onChange={(text) => setTyped({ ...typed, args: typed.args.with(at, text) })}
        />
      ))}
      {callable.isPayable && (
        <Field label="Ether to send" error={faults?.ether}>
          {(aria) => (
            <Input
              {...aria}
              {...CODE_FIELD}
              value={typed.ether}
              onChange={({ target }) => setTyped({ ...typed, ether: target.value })}
              placeholder="0"
              inputMode="decimal"
            />
          )}
        </Field>
      )}
      {sends && <SealSwitch what="transaction" isOn={isSealed} onChange={setSealed} />}
      <Button type="submit" disabled={isOver} aria-disabled={isRunning} className="self-start">
        {children}
      </Button>
      {isOver && <EndedHint />}
    </form>
  );
}

interface ArgumentProps {
  readonly label: string;
  readonly type: AbiType;
  readonly text: string;
  readonly error: string | undefined;
  readonly onChange: (text: string) => void;
}

function ArgumentField({ label, type, text, error, onChange }: ArgumentProps) {
  const control = {
    value: text,
    onChange: ({ target }: { readonly target: { readonly value: string } }) => onChange(target.value),
  };
  return (
    <Field
      className="wrap-anywhere"
      label={
        <>
          {label} <span className="font-mono font-normal text-muted text-xs">{type.text}</span>
        </>
      }
      error={error}
    >
      {(aria) =>
        type.kind === "bool" ? (
          <select {...aria} {...control} className={SELECT}>
            <option>false</option>
            <option>true</option>
          </select>
        ) : (
          <Input {...aria} {...control} {...CODE_FIELD} placeholder={placeholderOf(type)} />
        )
      }
    </Field>
  );
}

function placeholderOf(type: AbiType): string {
  if (type.kind === "string") return "Text, without quotes";
  return type.text === "uint256" ? "42, 1e18 or 1.5 ether" : exampleOf(type);
}
