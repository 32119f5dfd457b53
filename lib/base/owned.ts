/** A program sets this variable for a server or a devnet that must end when its standard input is closed. */
export const OWNED_VARIABLE = "ROUNDTABLE_OWNED";
