/** The step `circles` of `npm run lint`: fails if folders import each other. */
import { findCircles } from "@/tools/checks/circles";
import { readSources } from "@/tools/testing/sources";

const circles = findCircles(readSources());
for (const circle of circles) console.error(`These folders form a circle: ${circle}\n`);
process.exitCode = circles.length === 0 ? 0 : 1;
