/** Keys that somebody has chosen for commands in place of the usual ones. */

/** The part of a command that is needed. */
interface Keyed {
  readonly id: string;
  readonly title: string;
  readonly keys?: string;
  readonly shows?: string;
}

/** Combinations with ⌘ or Ctrl stay, so that a way to all actions is always left. */
export const isChangeable = ({ keys }: Keyed): boolean => keys !== undefined && !keys.startsWith("$mod");

export const withOwnKeys = <C extends Keyed>(commands: readonly C[], own: Readonly<Record<string, string>>): C[] =>
  commands.map((command) => {
    const keys = isChangeable(command) ? own[command.id] : undefined;
    return keys === undefined ? command : { ...command, keys, shows: keys };
  });

/** The first key of the sequences that open views. */
const PREFIX = "g";

/** Why a pressed key cannot be the key of a command; undefined if it can. @param commands with the keys in use */
export function validateKey(commands: readonly Keyed[], id: string, key: string): string | undefined {
  if (!/^[^\s\p{Lu}\p{C}]$/u.test(key)) return "Press a letter, digit or symbol.";
  if (key === PREFIX) return `${PREFIX} is reserved as the prefix of the view shortcuts.`;
  const other = commands.find((command) => command.id !== id && command.keys?.replace(/^Shift\+(?=.$)/, "") === key);
  return other && `${key} is already used for “${other.title}”.`;
}
