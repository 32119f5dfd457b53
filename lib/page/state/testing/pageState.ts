import { PAGE_FIELDS, type PageState } from "@/lib/page/state/pageSession";
import { initialState } from "@/lib/validator/session/state";

/** The state of a dashboard that has not joined yet. */
export const initialPageState = (...about: Parameters<typeof initialState>): PageState => ({
  ...PAGE_FIELDS,
  ...initialState(...about),
});
