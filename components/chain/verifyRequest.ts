/** A block that is opened for its verification opens there, and not at its top. */
let askedFor: number | null = null;

export function askToVerify(height: number): void {
  askedFor = height;
}

/** True once for each request. */
export function takeVerifyRequest(height: number): boolean {
  const isAsked = askedFor === height;
  askedFor = null;
  return isAsked;
}
