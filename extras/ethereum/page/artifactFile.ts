/** Passes a dropped contract artifact to the Ethereum view. Every page loads this file, so it does not parse the artifact. */
import { createStore } from "zustand/vanilla";

export const artifactFile = createStore<File | null>(() => null);

/** Null closes the artifact. */
export const offerArtifact = (file: File | null): void => artifactFile.setState(file, true);

/** True if the text begins like an artifact or an ABI. No proof or trace does. */
export const beginsLikeArtifact = (start: string): boolean =>
  /^\W*\[|"abi"\s*:|"_format"\s*:\s*"hh/.test(start.replaceAll("\0", ""));
