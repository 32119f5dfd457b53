"use client";
/** The form to start a table. The defaults are enough to start one. */
import { type FormEvent, type ReactNode, useEffect, useState } from "react";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { Field, Input } from "@/components/ui/field";
import { faultsOf, paceOf, type TableForm } from "@/lib/page/state/joining/tableForm";
import type { UserError } from "@/lib/validator/session/state";
import { Choice, ChoiceGroup, PresetField } from "./choices";
import { ParamsFields } from "./paramsFields";
import { SeatsField } from "./seatsField";
import { loadCreateTable, Refused, unasked, useStart, useTableForm } from "./starting";

export function StartForm() {
  const { form, change } = useTableForm();
  const { start, error, fault, button } = useStart("Start this table");
  const faults = faultsOf(form);
  const pace = paceOf(form);

  function submit(event: FormEvent): void {
    event.preventDefault();
    start();
  }

  return (
    // After Back or a reload, a browser would restore ticks that the state of the form does not have.
    <form onSubmit={submit} autoComplete="off" noValidate className="flex flex-col gap-4">
      <h2 className="font-semibold text-xl tracking-tight">Options for a new table</h2>
      <Field label="Name" hint="Visible to everyone at the table." fault={faults.name}>
        {(aria) => (
          <Input
            autoCapitalize="sentences"
            {...aria}
            value={form.name}
            onChange={(event) => change({ name: event.target.value })}
            placeholder="Defaults to the table's code"
            autoComplete="off"
          />
        )}
      </Field>
      <SeatsField seats={form.seats} fault={faults.seats} onChange={(seats) => change({ seats })} />
      <PresetField preset={pace} onChange={(preset) => change({ preset, overrides: {} })} />
      <DelegationField delegation={form.delegation} onChange={(delegation) => change({ delegation })} />
      <Switch title="By invitation" checked={form.byInvitation} onChange={(byInvitation) => change({ byInvitation })}>
        You admit each joiner to a seat.
      </Switch>
      <Switch
        title="Ethereum chain"
        checked={form.ethereum}
        onChange={(ethereum) => change({ ethereum, settles: false })}
      >
        Every tab executes an EVM chain, with {form.settles ? "bridged" : "a faucet for"} test ether.
      </Switch>
      {form.ethereum && <SettleSwitch checked={form.settles} onChange={(settles) => change({ settles })} />}
      {/* A wallet needs the gateway, so on such a table this choice is not folded away. */}
      {form.ethereum && (
        <ApiSwitch form={form} onChange={change} className="-mt-2 ml-5">
          Wallets and Ethereum tools can use the chain over JSON-RPC, through this server's gateway.
        </ApiSwitch>
      )}
      <ParamsFields form={form} faults={faults} onChange={(overrides) => change({ overrides })}>
        {!form.ethereum && (
          <ApiSwitch form={form} onChange={change} className="mt-3">
            Programs can read blocks and submit transactions at <span className="font-mono">/api/v1/tables/</span>{" "}
            followed by the table's code.
          </ApiSwitch>
        )}
      </ParamsFields>
      {fault !== undefined && (
        <p role="status" className="text-fail text-sm">
          {fault}
        </p>
      )}
      {error !== null && <Refused error={error} />}
      <Button type="submit" {...button} />
    </form>
  );
}

/** Asks the server only when the visitor wants an Ethereum chain, because the request starts the server's practice L1. */
function SettleSwitch(props: Pick<SwitchProps, "checked" | "onChange">) {
  const [obstacle, setObstacle] = useState<UserError | null | "asking">("asking");
  useEffect(() => {
    void loadCreateTable()
      .then(({ bridgeObstacle }) => bridgeObstacle(fetch))
      .catch(unasked)
      .then(setObstacle);
  }, []);
  // Any other obstacle can pass, and the submit asks again.
  if (obstacle !== "asking" && obstacle?.code === "no-practice-l1")
    return (
      <p role="status" title={obstacle.detail} className="-mt-2 ml-5 text-muted text-xs">
        {obstacle.title}, so the chain cannot have a bridge.
      </p>
    );
  return (
    <Switch {...props} title="Settle on a Layer 1" disabled={obstacle === "asking"} className="-mt-2 ml-5">
      Deposit, withdraw and escape through this server's practice L1. This is a committee bridge for test networks.
    </Switch>
  );
}

interface DelegationFieldProps {
  readonly delegation: TableForm["delegation"];
  readonly onChange: (delegation: TableForm["delegation"]) => void;
}

/** The rule that chooses committers and proposers (P4, P6). */
const DelegationField = ({ delegation, onChange }: DelegationFieldProps) => (
  <ChoiceGroup legend="Draw">
    <Choice
      name="draw"
      title="Fair"
      text="Every seat can be drawn: mod n."
      checked={delegation === "fair"}
      onChoose={() => onChange("fair")}
    />
    <Choice
      name="draw"
      title="Whitepaper"
      text="mod n − 1: the last seat is never drawn."
      checked={delegation === "whitepaper"}
      onChoose={() => onChange("whitepaper")}
    />
  </ChoiceGroup>
);

interface SwitchProps {
  readonly title: string;
  readonly checked: boolean;
  readonly onChange: (checked: boolean) => void;
  /** The explanation. */
  readonly children: ReactNode;
  readonly className?: string;
  readonly disabled?: boolean;
}

const Switch = ({ title, checked, onChange, children, className, disabled }: SwitchProps) => (
  <label className={cn("flex items-start gap-2 text-sm", className)}>
    <input
      type="checkbox"
      checked={checked}
      disabled={disabled}
      onChange={({ target }) => onChange(target.checked)}
      className="mt-1"
    />
    <span>
      <span className="font-medium">{title}</span>
      <span className="block text-muted text-xs">{children}</span>
    </span>
  </label>
);

interface ApiSwitchProps extends Pick<SwitchProps, "children" | "className"> {
  readonly form: TableForm;
  readonly onChange: (changes: Partial<TableForm>) => void;
}

const ApiSwitch = ({ form, onChange, ...rest }: ApiSwitchProps) => (
  <Switch title="Open to programs" checked={form.api} onChange={(api) => onChange({ api })} {...rest} />
);
