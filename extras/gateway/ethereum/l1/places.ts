/** Bounds the requests that wait for the L1. A client gets at most half of the places, because seats need the rest to read deposits. */
import { overLimit, type RpcError } from "@/extras/ethereum/rpc/errors";

export function createPlaces(placesMax: number) {
  /** The client of each taken place. */
  const holders: string[] = [];
  return {
    /** Null if the client has got a place, which it must release. */
    take(client: string): RpcError | null {
      if (holders.length >= placesMax) return overLimit(`${placesMax} requests wait for the L1; try again later`);
      if (holders.filter((each) => each === client).length >= placesMax / 2)
        return overLimit(`${placesMax / 2} of your requests wait for the L1; send fewer in parallel`);
      holders.push(client);
      return null;
    },
    release: (client: string): void => void holders.splice(holders.indexOf(client), 1),
  };
}
