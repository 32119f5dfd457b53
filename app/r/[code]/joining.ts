/**
 * The code that joins a table. The views are imported from here, so that they download while the tab joins, and so that
 * the bundler omits from them what this module has loaded.
 */
// biome-ignore lint/performance/noBarrelFile: this file is where the bundler splits the code
export { openTab } from "@/lib/page/state/tab";

export const loadViews = () => import("./table");
