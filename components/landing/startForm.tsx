"use client";
/** The form to start a table. The defaults are enough to start one. */
import type { FormEvent } from "react";
import { Button } from "@/components/ui/button";
import { Field, Input } from "@/components/ui/field";
import { errorsOf, paceOf, type TableForm } from "@/lib/page/state/joining/tableForm";
import { Choice, ChoiceGroup, PresetField, Switch, type SwitchProps } from "./choices";
import { ParamsFields } from "./paramsFields";
import { SeatsField } from "./seatsField";
import { Refused, useStart, useStartPage } from "./starting";

export function StartForm() {
  const { form, change, extensions } = useStartPage();
  const SettlementField = extensions.find((it) => it.SettlementField)?.SettlementField;
  const { start, error, formError, button } = useStart("Start this table");
  const errors = errorsOf(form);
  const pace = paceOf(form);

  function submit(event: FormEvent): void {
    event.preventDefault();
    start();
  }

  return (
    // After Back or a reload, a browser would restore ticks that the state of the form does not have.
    <form onSubmit={submit} autoComplete="off" noValidate className="flex flex-col gap-4">
      <h2 className="font-semibold text-xl tracking-tight">Options for a new table</h2>
      <Field label="Name" hint="Visible to everyone at the table." error={errors.name}>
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
      <SeatsField seats={form.seats} error={errors.seats} onChange={(seats) => change({ seats })} />
      <PresetField preset={pace} onChange={(preset) => change({ preset, overrides: {} })} />
      <DelegationField delegation={form.delegation} onChange={(delegation) => change({ delegation })} />
      <Switch title="By invitation" checked={form.byInvitation} onChange={(byInvitation) => change({ byInvitation })}>
        You admit each joiner to a seat.
      </Switch>
      <Switch
        title="Ethereum chain"
        checked={form.ethereum}
        onChange={(ethereum) => change({ ethereum, settlement: null })}
      >
        Every tab executes an EVM chain, with {form.settlement ? "bridged" : "a faucet for"} test ether.
      </Switch>
      {form.ethereum && SettlementField && (
        <SettlementField chosen={form.settlement} onChange={(settlement) => change({ settlement })} />
      )}
      {/* A wallet needs the gateway, so on such a table this choice is not folded away. */}
      {form.ethereum && (
        <ApiSwitch form={form} onChange={change} className="-mt-2 ml-5">
          Wallets and Ethereum tools can use the chain over JSON-RPC, through this server's gateway.
        </ApiSwitch>
      )}
      <ParamsFields form={form} errors={errors} onChange={(overrides) => change({ overrides })}>
        {!form.ethereum && (
          <ApiSwitch form={form} onChange={change} className="mt-3">
            Programs can read blocks and submit transactions at <span className="font-mono">/api/v1/tables/</span>{" "}
            followed by the table's code.
          </ApiSwitch>
        )}
      </ParamsFields>
      {formError !== undefined && (
        <p role="status" className="text-fail text-sm">
          {formError}
        </p>
      )}
      {error !== null && <Refused error={error} />}
      <Button type="submit" {...button} />
    </form>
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

interface ApiSwitchProps extends Pick<SwitchProps, "children" | "className"> {
  readonly form: TableForm;
  readonly onChange: (changes: Partial<TableForm>) => void;
}

const ApiSwitch = ({ form, onChange, ...rest }: ApiSwitchProps) => (
  <Switch title="Open to programs" checked={form.api} onChange={(api) => onChange({ api })} {...rest} />
);
