import { expect, test, vi } from "vitest";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { Self } from "@/lib/validator/session/state";
import { createTabStore } from "@/lib/validator/session/store";
import { keepStorage } from "./keepStorage";

const selfWith = (signingKey: string | null) => ({ signingKey: signingKey as PublicKey | null }) as Self;

test("the page requests persistent storage once, when the tab takes a seat", () => {
  const persist = vi.fn(async () => false);
  const store = createTabStore(initialPageState("7QK4MZ2X", "Ada", null));
  keepStorage({ persist }, store);
  store.setState({ self: selfWith(null) });
  expect(persist).toHaveBeenCalledTimes(0);
  store.setState({ self: selfWith("ab") });
  store.setState({ online: true });
  expect(persist).toHaveBeenCalledTimes(1);
});
