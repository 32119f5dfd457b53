/** The package's version, which the page and `roundtable --version` tell. */
export const VERSION = "2.0.0";
