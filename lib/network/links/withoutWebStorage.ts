/**
 * Import this module before simple-peer, whose logger reads `localStorage` when it loads. From version 25 on, Node.js has
 * that global, and prints a warning when it is read. Roundtable's Node.js processes keep nothing in it.
 */
if (!("document" in globalThis)) Reflect.deleteProperty(globalThis, "localStorage");

export {};
