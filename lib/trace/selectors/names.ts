/**
 * Default names of people and practice validators. A practice validator is marked in its name, because the name is part
 * of the genesis: so everybody sees it, also after its page has closed.
 */
import { tidyName, validateName } from "@/lib/protocol/chain/names";

const FIRST = ["Amber", "Brisk", "Calm", "Clear", "Deft", "Early", "Fair", "Glad", "Keen", "Lucid", "Mild", "Noble"];
const MORE = ["Open", "Plain", "Quick", "Quiet", "Ready", "Solid", "Spry", "Tidy", "True", "Vivid", "Warm", "Wise"];
const LAST = ["Badger", "Crane", "Finch", "Fox", "Hare", "Heron", "Ibis", "Kite", "Lynx", "Marten", "Otter", "Owl"];
const ALSO = ["Panda", "Raven", "Robin", "Seal", "Shrew", "Stoat", "Swift", "Tern", "Viper", "Vole", "Wren", "Yak"];

/** @param random from 0 inclusive to 1 exclusive */
export function friendlyName(random: () => number): string {
  const pick = (words: readonly string[]) => words[Math.floor(random() * words.length)] ?? "";
  return `${pick([...FIRST, ...MORE])} ${pick([...LAST, ...ALSO])}`;
}

const FRIENDLY = [...FIRST, ...MORE].flatMap((first) => [...LAST, ...ALSO].map((last) => `${first} ${last}`));

/** Whether the page has given this name, and the person has not typed one. */
export const isGivenName = (name: string): boolean => FRIENDLY.includes(name);

/** Keen Finch and Keen Vole are easily taken for each other. */
export const sharesWord = (name: string, other: string): boolean =>
  name.split(" ").some((word) => other.split(" ").includes(word));

/**
 * A given name that is not among `taken`. There are more of them than a room has members. While the words last, it shares none
 * with those names.
 */
export function freeName(taken: readonly string[], random: () => number): string {
  const unlike = FRIENDLY.filter((name) => !taken.some((other) => sharesWord(name, other)));
  const free = unlike.length > 0 ? unlike : FRIENDLY.filter((name) => !taken.includes(name));
  return free[Math.floor(random() * free.length)] ?? friendlyName(random);
}

const PRACTICE = " (practice)";
const PRACTICE_NAMES = ["Ada", "Ben", "Cai", "Dee", "Eve", "Fay", "Gus", "Hal", "Ida", "Jon", "Kim", "Leo"];

/** The name of the next practice validator at a table with these names. */
export function practiceName(taken: readonly string[]): string {
  const called = taken.map((name) => nameParts(name).short);
  const free = PRACTICE_NAMES.find((name) => !called.includes(name));
  return (free ?? `No. ${taken.length}`) + PRACTICE;
}

/** Splits the practice mark off a name. */
export const nameParts = (name: string): { readonly short: string; readonly isPractice: boolean } =>
  name.endsWith(PRACTICE)
    ? { short: name.slice(0, -PRACTICE.length), isPractice: true }
    : { short: name, isPractice: false };

/**
 * The name of a seat in a sentence. If two people have the same name, the seat's number is added.
 * @param validators of the genesis, in seat order; undefined if unknown
 */
export function calledIn(validators: readonly { readonly name: string }[] | undefined, seat: number): string {
  const own = validators?.[seat];
  if (validators === undefined || own === undefined) return `seat ${seat}`;
  const { short } = nameParts(own.name);
  const isShared = validators.some((other) => other !== own && nameParts(other.name).short === short);
  return isShared ? `${short} (seat ${seat})` : short;
}

/** At the beginning of a sentence "seat 2" has a capital letter; a name stays as its owner wrote it. */
export const atStart = (words: string): string => words.replace(/^seat (?=\d)/, "Seat ");

/** What is wrong with a typed name, as a sentence; undefined if it is valid. Its `tidyName` is stored. */
export function describeNameError(typed: string, taken: readonly string[] = []): string | undefined {
  const name = tidyName(typed);
  if (name === "") return "A name needs at least one visible character.";
  if (nameParts(name).isPractice) return "That name ending is reserved for practice validators.";
  if (taken.includes(name)) return "That name is taken at this table. Add an initial.";
  const error = validateName(name);
  return error && `${error.charAt(0).toUpperCase()}${error.slice(1)}.`;
}

export interface NameMemory {
  getItem(key: string): string | null;
  setItem(key: string, value: string): void;
}

const KEY = "roundtable/name";

/** This person's name, generated once and then remembered. @param remembers null where nothing can be stored */
export function ownName(remembers: NameMemory | null, random: () => number): string {
  const known = read(remembers);
  if (known !== null && describeNameError(known) === undefined) return tidyName(known);
  return rememberName(remembers, friendlyName(random));
}

/** @returns the stored form of the typed name */
export function rememberName(remembers: NameMemory | null, typed: string): string {
  const name = tidyName(typed);
  try {
    remembers?.setItem(KEY, name);
  } catch {
    // Without storage the name lasts as long as the page.
  }
  return name;
}

function read(remembers: NameMemory | null): string | null {
  try {
    return remembers?.getItem(KEY) ?? null;
  } catch {
    return null;
  }
}

/** Whether a name says no more than the seat's number, as those of a sandbox's validators do. */
export const isSeatNumber = (name: string, seat: number): boolean => name.toLowerCase() === `seat ${seat}`;
