/** The server under a name that browsers do not take for their own machine, as another device sees it over plain http. */
const HOST = "roundtable.test";

export const SWITCHES = [`--host-resolver-rules=MAP ${HOST} 127.0.0.1`, "--window-size=1280,800"];

export const plainOf = (origin = ""): string => origin.replace("localhost", HOST);
