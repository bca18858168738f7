/** A key cannot be read: a damaged table, or a disk that fails. The text is for the client. */
export class StoreUnreadable extends Error {}

/** A fetch would wait for a device, so its command is abandoned, to run again later. */
export class FetchWouldBlock extends Error {
  override readonly name = "FetchWouldBlock";
}
