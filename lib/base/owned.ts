/** A program sets this variable for a server or a devnet that must end when its standard input is closed. */
export const OWNED_VARIABLE = "ROUNDTABLE_OWNED";

/**
 * The temporary folder of such a server or devnet, which deletes it when it ends, since the program may have been killed.
 * To keep a devnet's folder for a restart, the program writes to the standard input before it closes it.
 */
export const OWNED_FOLDER_VARIABLE = "ROUNDTABLE_OWNED_FOLDER";

/** With the value 1, such a server or devnet has no limits against strangers. The program sets it if only its machine can connect. */
export const OWNED_PRIVATE_VARIABLE = "ROUNDTABLE_OWNED_PRIVATE";
