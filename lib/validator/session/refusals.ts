/** P42: records that the validators turn this node away, until it receives a block again. */
import type { Mesh } from "@/lib/network/links/mesh";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { TabStore } from "./store";

/** Returns how to stop. @param key the key that this node proves to its peers, if it has one */
export function followRefusals(store: TabStore, mesh: Pick<Mesh, "on">, key: PublicKey | undefined): () => void {
  const stops = [
    mesh.on(({ type }) => {
      if (type === "turnedAway" && store.getState().unlisted === null)
        store.setState({ unlisted: { key: key ?? null } });
    }),
    // A link proves nothing, because a validator that may be behind dials strangers too.
    store.subscribe(({ unlisted, view }, before) => {
      const hasGrown = before.view.table !== null && view.tip.height > before.view.tip.height;
      if (unlisted !== null && hasGrown) store.setState({ unlisted: null });
    }),
  ];
  return () => {
    for (const stop of stops) stop();
    store.setState({ unlisted: null });
  };
}
