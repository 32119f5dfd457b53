/** `roundtable_requestFunds`: submits a request to the faucet (E9), and waits for the derivation's decision. */
import type { Hex } from "ox/Hex";
import { type FaucetRefusal, faucetRequest, GRANT_WINDOW_MS, GRANTS_MAX } from "@/extras/ethereum/chain/faucet";
import type { Derived } from "@/extras/ethereum/chain/types";
import { messageOf } from "@/lib/base/messageOf";
import { CODES, RpcError, refused } from "./errors";
import { FUNDS_WAIT_MS } from "./limits";
import { type Methods, parseAddress, quantity } from "./params";
import { newSalt, type PoolDeps } from "./pool";

const WEI_PER_GWEI = 10n ** 9n;

interface Funds {
  readonly amount: Hex;
  readonly blockNumber: Hex;
}

export function createFunds(deps: Pick<PoolDeps, "chain" | "submit" | "client">) {
  const { chain } = deps;
  /** Requests for one address share one submission. */
  const waiting = new Map<Hex, { readonly funds: Promise<Funds>; settle(outcome: Funds | RpcError): void }>();

  function submit(address: Hex): Promise<Funds> {
    let settle = (_outcome: Funds | RpcError): void => undefined;
    const funds = new Promise<Funds>((resolve, reject) => {
      const late = `the table has not ordered the request within ${FUNDS_WAIT_MS / 1000} s; the funds may still arrive`;
      const timer = setTimeout(() => settle(new RpcError(CODES.timeout, late)), FUNDS_WAIT_MS);
      settle = (outcome) => {
        clearTimeout(timer);
        if (waiting.get(address)?.funds === funds) waiting.delete(address);
        if (outcome instanceof RpcError) reject(outcome);
        else resolve(outcome);
      };
    });
    waiting.set(address, { funds, settle });
    const fail = (reason: string) => settle(refused(`the table refused the request: ${reason}`));
    deps.submit([{ payload: faucetRequest(address), salt: newSalt() }], deps.client?.() ?? "").then(
      ([reason]) => reason && fail(reason),
      (error: unknown) => fail(messageOf(error)),
    );
    return funds;
  }

  const methods: Methods = {
    roundtable_requestFunds([value]) {
      const address = parseAddress(value);
      if (!chain.params().faucet) throw refused("this chain has no faucet");
      const known = waiting.get(address);
      if (known) return known.funds;
      // The derivation decides. These checks only keep hopeless requests out of the table's log.
      const refusal = chain.faucetRefusal(address, Date.now());
      if (refusal) throw errorOf(refusal);
      if (waiting.size >= GRANTS_MAX) throw errorOf({ address, limit: "chain", waitMs: GRANT_WINDOW_MS });
      return submit(address);
    },
  };

  return {
    methods,
    onDerived({ blocks, faucetRefusals }: Derived): void {
      for (const { number, withdrawals } of blocks)
        for (const { address, amountGwei } of withdrawals) {
          const amount = quantity(BigInt(amountGwei) * WEI_PER_GWEI);
          waiting.get(address)?.settle({ amount, blockNumber: quantity(number) });
        }
      for (const refusal of faucetRefusals) waiting.get(refusal.address)?.settle(errorOf(refusal));
    },
    close(): void {
      for (const { settle } of waiting.values()) settle(refused("the server is closing"));
    },
  };
}

function errorOf({ limit, waitMs }: FaucetRefusal): RpcError {
  const retryAfterSeconds = Math.max(1, Math.ceil(waitMs / 1000));
  const rule = limit === "address" ? "each address once a minute" : `at most ${GRANTS_MAX} addresses a minute`;
  const message = `the faucet pays ${rule}; try again in ${retryAfterSeconds} s`;
  return new RpcError(CODES.limit, message, { retryAfterSeconds });
}
