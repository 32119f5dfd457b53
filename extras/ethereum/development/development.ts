/** Turns a JSON-RPC server into a development node, as Hardhat's and Foundry's are. Only a devnet's gateway does that. */
import type { Extended, Extension } from "@/extras/ethereum/rpc/rpc";
import { accountMethods } from "./accounts";
import { createAutomine } from "./automine";
import { consoleOfBlock, printingCallMethods } from "./console";
import { createControlling } from "./controlling";
import { hardhatMethods } from "./hardhat";
import { type Holds, isHeldBack, readerOf } from "./holds";
import { type Entry, entriesOf, type LogFormat, logLine } from "./log";
import { createReverts } from "./reverts";
import { timeTravelMethods } from "./timeTravel";

/** @param print gets the log's lines of one table block, or of one call */
export const developmentNode =
  (format: LogFormat | "quiet", print: (text: string) => void, holds?: Holds) =>
  (plain: Extended): Extension => {
    function log(entries: readonly Entry[]): void {
      if (format !== "quiet" && entries.length > 0)
        print(entries.map((entry) => logLine(entry, format, new Date())).join("\n"));
    }
    const calls = format === "quiet" ? {} : printingCallMethods(plain, (lines) => log(lines.map((msg) => ({ msg }))));
    const server = { ...plain, methods: { ...plain.methods, ...calls } };
    const holding = holds && readerOf(holds);
    if (holding) server.pool.holdBack((transaction) => isHeldBack(holding(), transaction));
    const automine = createAutomine(server, holding);
    const reverts = createReverts(automine.send);
    const controlling = createControlling(server);
    return {
      methods: {
        eth_sendRawTransaction: ([raw]) => automine.send(raw),
        ...(holds && { roundtable_heal: automine.drained }),
        roundtable_settle: automine.settle,
        ...calls,
        ...accountMethods(server, reverts.send),
        ...hardhatMethods(server, reverts.send, controlling.submit),
        ...timeTravelMethods(server, controlling.submit),
      },
      onDerived(derived) {
        if (format !== "quiet") log(entriesOf(derived, (block) => consoleOfBlock(server.chain, block)));
        reverts.onDerived(derived);
        automine.onDerived(derived);
        controlling.onDerived(derived);
      },
      close() {
        automine.close();
        controlling.close();
      },
    };
  };
