"use client";
/** One of the visitor's contracts: its deployment while that is under way, and then its functions and events. */
import { Trash2 } from "lucide-react";
import { Button } from "@/components/ui/button";
import { CopyButton } from "@/components/ui/copyButton";
import { isDeployed } from "@/extras/ethereum/page/contracts/book";
import { formatAddress } from "@/extras/ethereum/page/explorer/address";
import { AddressLink } from "@/extras/ethereum/ui/explorer/links";
import { EventList } from "./eventList";
import { type ContractProps, FunctionList } from "./functionList";
import { Outcome } from "./outcome";

export function ContractPanel({ onRemove, ...props }: ContractProps & { readonly onRemove: () => void }) {
  const { contract, state } = props;
  const { id, name, abi, isKept } = contract;
  return (
    <>
      <div className="flex flex-wrap items-center gap-x-3">
        <h4 className="wrap-anywhere min-w-0 font-semibold text-lg @max-2xl:flex-1">
          <bdi>{name}</bdi>
        </h4>
        {isDeployed(contract) && (
          <span className="flex min-w-0 items-center gap-1 @max-2xl:order-last @max-2xl:basis-full">
            <AddressLink address={id} whole />
            <CopyButton variant="ghost" size="icon" text={formatAddress(id)} label="Copy the contract's address" />
          </span>
        )}
        <Button
          variant="ghost"
          size="sm"
          className="-mr-2.5 ml-auto"
          title="The contract stays on the chain."
          onClick={onRemove}
        >
          <Trash2 /> Remove
        </Button>
      </div>
      {!isKept && (
        <p className="text-sm text-warn">The browser refuses to store this contract, so a reload removes it.</p>
      )}
      {isDeployed(contract) ? (
        <div className="grid @2xl:grid-cols-2 grid-cols-1 items-start gap-x-8 gap-y-5">
          <div className="flex min-w-0 flex-col gap-5 empty:hidden">
            <FunctionList {...props} title="Read" functions={abi.functions.filter(({ isRead }) => isRead)} />
            <FunctionList {...props} title="Write" functions={abi.functions.filter(({ isRead }) => !isRead)} />
          </div>
          <EventList address={id} abi={abi} />
        </div>
      ) : (
        <div>
          <h5 className="mb-1.5 font-medium text-muted text-xs">Deployment</h5>
          <Outcome hash={id} sent={state.sent} />
        </div>
      )}
    </>
  );
}
