/** Errors of files and folders in words that a person can act on, instead of the names of system calls. */
const WORDS: Readonly<Record<string, string>> = {
  EACCES: "permission denied",
  EPERM: "permission denied",
  EROFS: "the file system is read-only",
  ENOENT: "no such file or folder",
  ENOTDIR: "a part of the path is a file, not a folder",
  EEXIST: "a part of the path is a file, not a folder",
  EISDIR: "the path is a folder, not a file",
  ENOSPC: "the disk is full",
  EDQUOT: "the disk quota is exceeded",
  EMFILE: "this process has too many files open",
};

/** What is wrong with the path that an operation was given; the error's own message where it is of another kind. */
export function describeFileError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return ("code" in error && WORDS[String(error.code)]) || error.message;
}
