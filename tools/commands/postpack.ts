/** npm runs this file after `npm pack` has written the tarball. Standard output is left to npm, which prints the file's name. */
import { stripPacked } from "@/tools/build/manifest";

const path = await stripPacked(process.env);
if (path !== null)
  console.error(`Removed the checkout's scripts from ${path}. npm prints the checksums from before that step.`);
