/** A refusal or failure of a tab's own validator, as `window.roundtable` throws it. */
export class NodeError extends Error {
  override readonly name = "NodeError";
  readonly code: string;
  /** With the code `pruned`: the first height whose block the validator has. */
  declare readonly first?: number;
  constructor(code: string, detail: string, first?: number) {
    super(detail);
    this.code = code;
    if (first !== undefined) this.first = first;
  }
}
