/** A link to a master is of no use any more. */
export class LinkLost extends Error {
  override readonly name = "LinkLost";
  /** The message tells everything; else it is why the present step has failed. */
  readonly isWhole: boolean;

  constructor(message: string, isWhole = false) {
    super(message);
    this.isWhole = isWhole;
  }
}
