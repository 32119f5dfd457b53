/** Turns a JSON-RPC server into a development node, as Hardhat's and Foundry's are. Only a devnet's gateway does that. */
import type { Extended, Extension } from "@/lib/evm/rpc/rpc";
import { accountMethods } from "./accounts";
import { createAutomine } from "./automine";
import { hardhatMethods } from "./hardhat";
import { type LogFormat, logLines } from "./log";
import { createReverts } from "./reverts";
import { createTimeTravel } from "./timeTravel";

/** @param print gets the log's lines of one table block */
export const developmentNode =
  (format: LogFormat | "quiet", print: (text: string) => void) =>
  (server: Extended): Extension => {
    const automine = createAutomine(server);
    const reverts = createReverts(automine.send);
    const timeTravel = createTimeTravel(server);
    return {
      methods: {
        eth_sendRawTransaction: ([raw]) => automine.send(raw),
        ...accountMethods(server, reverts.send),
        ...hardhatMethods(server, reverts.send),
        ...timeTravel.methods,
      },
      onDerived(derived) {
        const lines = format === "quiet" ? [] : logLines(derived, format, new Date());
        if (lines.length > 0) print(lines.join("\n"));
        reverts.onDerived(derived);
        automine.onDerived(derived);
        timeTravel.onDerived(derived);
      },
      close() {
        automine.close();
        timeTravel.close();
      },
    };
  };
