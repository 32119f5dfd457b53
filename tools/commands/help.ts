/** `npm run help`: lists every script of package.json by purpose. */
import { runWith } from "@/tools/help";
import { overviewText } from "@/tools/helpOverview";

process.exitCode = await runWith("help", {}, () => {
  console.log(overviewText());
  return 0;
});
