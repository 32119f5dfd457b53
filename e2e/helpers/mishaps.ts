/** Collects a page's uncaught exceptions, and the errors in its console. */
import type { Page } from "@playwright/test";

/** Messages of a browser that say nothing about us. */
const HARMLESS = /favicon|net::ERR_|Failed to load resource|^WebSocket connection to .* failed/;

export function noteMishaps(page: Page, note: (text: string) => void): void {
  page.on("pageerror", ({ message }) => note(message));
  page.on("console", (message) => {
    if (message.type() === "error" && !HARMLESS.test(message.text())) note(message.text());
  });
}
