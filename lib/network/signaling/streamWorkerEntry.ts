/** The entry of public/stream.js, which is built from this file because bundlers emit a shared worker's file unchanged. */
import { serveTabs } from "./streamWorker";

const accept = serveTabs({
  // The worker's name ends with the server, unless that is the page's own origin.
  origin: self.name.split(" ")[1] ?? "",
  fetch: (input, init) => fetch(input, init),
  after(delayMs, run) {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  },
  random: Math.random,
  dateMs: Date.now,
  locks: navigator.locks,
});

// Tabs connect to a SharedWorker. A worker of one tab gets a port for each session by message.
for (const kind of ["connect", "message"])
  self.addEventListener(kind, (event) => {
    const [port] = (event as MessageEvent).ports;
    if (port !== undefined) accept(port);
  });
