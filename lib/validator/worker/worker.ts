/** The entry of the dashboard's Web Worker. */
import { serveInBrowser } from "./inBrowser";
import { INSTRUMENTS } from "./instruments";

const CURVE = new URL("../../protocol/crypto/wasm/module.json", import.meta.url);

serveInBrowser(new URL(CURVE.href, self.location.origin).href, INSTRUMENTS);
