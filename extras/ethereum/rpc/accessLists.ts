/** `eth_createAccessList`. A list changes the gas and so perhaps the call's path, so the call repeats until the list is stable. */
import { fromCreate } from "ox/ContractAddress";
import type { Hex } from "ox/Hex";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import type { Call, Trace } from "@/extras/ethereum/engine/types";
import { callIn, parseCall } from "./callFields";
import { reasonText } from "./calls";
import { refused } from "./errors";
import { nextBlock } from "./nextBlock";
import { isPrecompile } from "./overrides";
import { type Methods, parseState, quantity } from "./params";
import type { Pool } from "./pool";
import { onlyTrace, startRehearsals } from "./rehearsing";

type AccessList = NonNullable<Call["accessList"]>;

export function accessListMethods(chain: EvmChain, pool: Pool): Methods {
  return {
    eth_createAccessList([transaction, block, stateOverrides]) {
      const rehearse = startRehearsals(chain.engine);
      const request = parseCall(chain, transaction, stateOverrides);
      const { from, to } = request.call;
      const named = parseState(chain, block);
      const { state, context } =
        block === "pending"
          ? nextBlock(chain, named.state, pool.pendingOf(from, Number(request.nonce ?? Number.POSITIVE_INFINITY)))
          : { state: named.state, context: named.header };
      const call = callIn(chain, request, state, context);
      const nonce = request.nonce ?? BigInt(chain.engine.account(state, from).nonce);
      const parties = [from, to ?? fromCreate({ from, nonce }).toLowerCase()];
      const isWarm = (address: Hex) => parties.includes(address) || isPrecompile(address);
      let accessList = merged(call.accessList?.filter(({ address }) => !isWarm(address)) ?? []);
      for (;;) {
        const actions = [{ type: "call", call: { ...call, accessList } }] as const;
        const rehearsed = rehearse(state, context, { actions, recording: { accesses: true } });
        const trace = onlyTrace(rehearsed, (reason) => refused(`failed to apply transaction: ${reasonText(reason)}`));
        const longer = merged([...accessList, ...accessesOf(trace, isWarm)]);
        const { error } = trace.frame;
        if (sizeOf(longer) === sizeOf(accessList))
          return { accessList, gasUsed: quantity(trace.gasUsed), ...(error !== "" && { error }) };
        accessList = longer;
      }
    },
  };
}

/** An account that is warm anyway is listed only for its slots. */
const accessesOf = ({ touched, authorities }: Trace, isWarm: (address: Hex) => boolean): AccessList =>
  touched
    .filter(({ address, slots }) => slots.length > 0 || !(isWarm(address) || authorities.includes(address)))
    .map(({ address, slots }) => ({ address, storageKeys: slots }));

/** Sorted, and without duplicates. */
function merged(list: AccessList): AccessList {
  const slots = new Map<Hex, Set<Hex>>();
  for (const { address, storageKeys } of list) {
    const known = slots.get(address) ?? new Set();
    for (const key of storageKeys) known.add(key);
    slots.set(address, known);
  }
  return [...slots.keys()].sort().map((address) => ({ address, storageKeys: [...(slots.get(address) ?? [])].sort() }));
}

const sizeOf = (list: AccessList): number => list.reduce((sum, { storageKeys }) => sum + 1 + storageKeys.length, 0);
