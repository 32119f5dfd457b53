"use client";
/** A contract's functions, each of which opens into its form and its result. */
import { ChevronRight, Play, Send } from "lucide-react";
import { useCallback, useMemo, useState } from "react";
import { Badge } from "@/components/ui/badge";
import type { AbiFunction } from "@/extras/ethereum/page/contracts/abi";
import { type Contract, errorsOf } from "@/extras/ethereum/page/contracts/book";
import { callOf, readResult, titleOf } from "@/extras/ethereum/page/contracts/calls";
import type { Shown } from "@/extras/ethereum/page/contracts/codec";
import { sendRefusal } from "@/extras/ethereum/page/contracts/reverts";
import type { Provider } from "@/extras/ethereum/page/explorer/rpc";
import { useAction } from "@/extras/ethereum/page/wallet/useWallet";
import type { WalletProps } from "@/extras/ethereum/ui/accountCard";
import { Refusal } from "@/extras/ethereum/ui/card";
import { ShownValue } from "@/extras/ethereum/ui/explorer/decoded";
import { LIST } from "@/extras/ethereum/ui/explorer/parts";
import { LIVE, useRead } from "@/extras/ethereum/ui/explorer/useRead";
import { CallForm } from "./callForm";
import { Outcome } from "./outcome";
import { useContracts } from "./useContracts";
import { ValueList } from "./valueList";

type Hex = `0x${string}`;

export interface ContractProps extends WalletProps {
  readonly contract: Contract;
}

interface FunctionProps extends ContractProps {
  readonly called: AbiFunction;
}

interface ListProps extends ContractProps {
  readonly title: string;
  readonly functions: readonly AbiFunction[];
}

export const FunctionList = ({ title, functions, ...props }: ListProps) =>
  functions.length > 0 && (
    <div>
      <h5 className="mb-1.5 font-medium text-muted text-xs">{title}</h5>
      <ul aria-label={`${title} functions`} className={LIST}>
        {functions.map((called) => (
          <FunctionItem key={called.signature} {...props} called={called} />
        ))}
      </ul>
    </div>
  );

function FunctionItem(props: FunctionProps) {
  const { name, signature, isRead, isPayable } = props.called;
  // Null until the first opening. Afterwards the form stays, so that closing it keeps what was typed.
  const [isOpen, setOpen] = useState<boolean | null>(null);
  return (
    <li>
      <details className="group" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary className="touchable flex list-none items-center gap-1.5 py-2 [&::-webkit-details-marker]:hidden">
          <ChevronRight className="size-4 shrink-0 text-muted group-open:rotate-90" />
          <span className="wrap-anywhere min-w-0 flex-1 font-mono">
            <span className="font-medium">{name}</span>
            <span className="text-muted">{signature.slice(name.length).replaceAll(",", ", ")}</span>
          </span>
          {isPayable && <Badge>payable</Badge>}
        </summary>
        {isOpen !== null && (
          <div className="flex flex-col gap-3 pb-3 pl-5.5">
            {isRead ? <Reader {...props} isOpen={isOpen} /> : <Writer {...props} />}
          </div>
        )}
      </details>
    </li>
  );
}

function Reader({ isOpen, ...props }: FunctionProps & { readonly isOpen: boolean }) {
  const hasInputs = props.called.inputs.length > 0;
  const [args, setArgs] = useState<Hex | null>(hasInputs ? null : "0x");
  return (
    <>
      {hasInputs && (
        <CallForm
          callable={props.called}
          balance={null}
          onSubmit={(encoded) => setArgs(encoded.args)}
          onEdit={() => setArgs(null)}
        >
          <Play /> Call
        </CallForm>
      )}
      <div role="status" className="empty:sr-only">
        {isOpen && args !== null && <LiveResult {...props} args={args} />}
      </div>
    </>
  );
}

/** Repeats the call after each block. */
function LiveResult({ wallet, contract: { id: to, abi }, called, args }: FunctionProps & { readonly args: Hex }) {
  const contracts = useContracts();
  const errors = useMemo(() => errorsOf(contracts, abi), [contracts, abi]);
  const from = wallet.account.address;
  const reading = useRead(
    useCallback((it: Provider) => readResult(it, { from, to, called, args, errors }), [from, to, called, args, errors]),
    LIVE,
  );
  if (reading.type === "loading") return <p className="py-0.5 text-muted">Calling …</p>;
  if (reading.type === "failed") return <Refusal text={`This tab's Ethereum node cannot respond: ${reading.detail}`} />;
  return reading.value.ok ? <Values values={reading.value.value} /> : <Refusal text={reading.value.error} />;
}

function Values({ values }: { readonly values: readonly Shown[] }) {
  const [first] = values;
  return (
    <div className="border-edge border-l-2 py-0.5 pl-3">
      {first === undefined && "The call succeeded, and has no result."}
      {first !== undefined && (values.length === 1 ? <ShownValue value={first} /> : <ValueList values={values} />)}
    </div>
  );
}

function Writer({ wallet, state, contract, called }: FunctionProps) {
  const contracts = useContracts();
  const sending = useAction((cause) => sendRefusal(cause, errorsOf(contracts, contract.abi)));
  const [hash, setHash] = useState<Hex | null>(null);
  return (
    <>
      <CallForm
        callable={called}
        balance={state.balance}
        sends
        isRunning={sending.isRunning}
        onSubmit={(encoded, isSealed) =>
          sending.run(async () => {
            setHash(null);
            setHash(
              await wallet.send(
                titleOf(`Call ${contract.name}.${called.name}`, encoded),
                callOf(contract.id, called, encoded),
                isSealed,
              ),
            );
          })
        }
      >
        <Send /> Send
      </CallForm>
      <Refusal text={sending.refusal} />
      {hash !== null && <Outcome hash={hash} sent={state.sent} />}
    </>
  );
}
