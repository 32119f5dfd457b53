/** `npm run build`: creates the production build, and the packages that its server offers. */
import { buildBundle } from "@/lib/cli/build/bundle";
import { buildWithOffers } from "@/lib/cli/build/offers";
import { runWith } from "@/tools/help";

process.exitCode = await runWith("build", {}, async () => (await buildBundle()) || buildWithOffers());
