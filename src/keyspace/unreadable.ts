/** A key cannot be read: a damaged table, or a disk that fails. The text is for the client. */
export class StoreUnreadable extends Error {}
