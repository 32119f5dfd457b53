/** `npm run build`: creates the production build, and stores a hash of its sources in it. */
import { buildBundle } from "@/lib/cli/build/bundle";
import { runWith } from "@/tools/help";

process.exitCode = await runWith("build", {}, () => buildBundle());
