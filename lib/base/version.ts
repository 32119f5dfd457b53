/** The package's version, which the page and `roundtable --version` tell. */
export const VERSION = "1.6.0";
