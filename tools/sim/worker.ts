/** A worker process of a campaign. It receives a part and sends back the part's tally. */
import { type Part, runPart } from "@/extras/simulator/campaigns/campaign";

process.on("message", async (part: Part) => {
  const tally = await (part.pages ? (await import("./pages/runs")).runPartWithPages : runPart)(part);
  process.send?.(tally);
});
process.on("disconnect", () => process.exit());
