"use client";
/** An artifact that has been read: the form that deploys it, and the form that attaches its ABI to an address. */
import { Link2, Rocket, X } from "lucide-react";
import { type FormEvent, type ReactNode, useState } from "react";
import { Button } from "@/components/ui/button";
import { Field, Input } from "@/components/ui/field";
import type { Artifact } from "@/extras/ethereum/page/contracts/artifact";
import { CONTRACTS_MAX, errorsOf, hasRoom } from "@/extras/ethereum/page/contracts/book";
import { deploymentOf, findContract, titleOf } from "@/extras/ethereum/page/contracts/calls";
import { sendRefusal } from "@/extras/ethereum/page/contracts/reverts";
import type { Provider } from "@/extras/ethereum/page/explorer/rpc";
import { formatCount } from "@/extras/ethereum/page/selectors/etherText";
import { useAction } from "@/extras/ethereum/page/wallet/useWallet";
import type { WalletProps } from "@/extras/ethereum/ui/accountCard";
import { Refusal } from "@/extras/ethereum/ui/card";
import { CallForm, CODE_FIELD } from "./callForm";
import { useContracts } from "./useContracts";

type Hex = `0x${string}`;

interface AddingProps {
  readonly artifact: Artifact;
  /** Takes the contract's address, or the hash of its deployment. */
  readonly onAdd: (id: Hex) => void;
}

interface ArtifactProps extends WalletProps, AddingProps {
  readonly provider: Provider;
  readonly onClose: () => void;
}

export function ArtifactPanel({ provider, onClose, ...props }: ArtifactProps) {
  const { name, abi, code } = props.artifact;
  const isFull = !hasRoom(useContracts());
  return (
    <div className="flex flex-col gap-3 rounded-md border border-edge/70 p-3">
      <div className="flex items-start gap-3">
        <div className="min-w-0 flex-1">
          <h4 className="wrap-anywhere font-semibold text-lg">
            <bdi>{name}</bdi>
          </h4>
          <p className="text-muted text-xs">
            {`${formatCount(abi.functions.length, "function")}, ${formatCount(abi.events.length, "event")}`}
            {code.ok && `, ${formatCount(code.value.length / 2 - 1, "byte")} of creation code`}
          </p>
        </div>
        <Button variant="ghost" size="icon" aria-label="Close the artifact" onClick={onClose}>
          <X />
        </Button>
      </div>
      {isFull ? (
        <Refusal text={`This browser already keeps ${CONTRACTS_MAX} contracts for this table. Remove one first.`} />
      ) : (
        <div className="grid @2xl:grid-cols-2 grid-cols-1 gap-x-8 gap-y-5">
          <Part title="Deploy a new contract">
            {code.ok ? (
              <DeployForm {...props} code={code.value} />
            ) : (
              <p className="wrap-anywhere text-muted text-sm">{code.error}</p>
            )}
          </Part>
          <Part title="Use a deployed contract">
            <AttachForm provider={provider} onAdd={props.onAdd} />
          </Part>
        </div>
      )}
    </div>
  );
}

const Part = ({ title, children }: { readonly title: string; readonly children: ReactNode }) => (
  <div className="flex min-w-0 flex-col gap-2">
    <h5 className="border-line border-b pb-1.5 font-medium text-muted text-xs">{title}</h5>
    {children}
  </div>
);

function DeployForm({ wallet, state, artifact, code, onAdd }: WalletProps & AddingProps & { readonly code: Hex }) {
  const contracts = useContracts();
  const sending = useAction((cause) => sendRefusal(cause, errorsOf(contracts, artifact.abi)));
  return (
    <>
      <CallForm
        callable={artifact.abi.creation}
        balance={state.balance}
        sends
        isRunning={sending.isRunning}
        onSubmit={(encoded, isSealed) =>
          sending.run(async () =>
            onAdd(
              await wallet.send(titleOf(`Deploy ${artifact.name}`, encoded), deploymentOf(code, encoded), isSealed),
            ),
          )
        }
      >
        <Rocket /> Deploy
      </CallForm>
      <Refusal text={sending.refusal} />
    </>
  );
}

function AttachForm({ provider, onAdd }: Pick<ArtifactProps, "provider" | "onAdd">) {
  const [form, setForm] = useState<{ readonly text: string; readonly error?: string }>({ text: "" });
  const finding = useAction();
  function submit(event: FormEvent): void {
    event.preventDefault();
    finding.run(async () => {
      const address = await findContract(provider, form.text);
      if (address.ok) onAdd(address.value);
      else setForm(({ text }) => ({ text, error: address.error }));
    });
  }
  return (
    <form onSubmit={submit} noValidate className="flex flex-col gap-2">
      <Field label="Contract address" hint="Such as a contract that another visitor has deployed." error={form.error}>
        {(aria) => (
          <Input
            {...aria}
            {...CODE_FIELD}
            value={form.text}
            onChange={({ target }) => setForm({ text: target.value })}
            placeholder="0x…"
          />
        )}
      </Field>
      <Button type="submit" aria-disabled={finding.isRunning} className="self-start">
        <Link2 /> Attach
      </Button>
      <Refusal text={finding.refusal} />
    </form>
  );
}
