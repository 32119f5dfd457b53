/** The package's version, which the page and `roundtable --version` tell. */
export const VERSION = "3.0.0";

/** The last release, the oldest one that is tested at one table with this release. */
export const OLDEST_PEER = "2.0.0";

/** @param release as a peer names it. A text that is no release number is not too old. */
export const isTooOld = (release: string): boolean =>
  /^\d+\.\d+\.\d+$/.test(release) && release.localeCompare(OLDEST_PEER, "en", { numeric: true }) < 0;
