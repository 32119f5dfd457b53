/** The Web Worker of a tab's Ethereum node, with the rules of the bridge. */
import { loadGenesis } from "@/extras/bridge/host/genesis";
import { runWorker } from "@/extras/ethereum/browser/worker";

runWorker(loadGenesis);
