/** Storage for derived data that is written once and read a page at a time, such as a segment of an index. */

/** Numbered pages of any size. */
export interface PageFile {
  readonly id: number;
  /** The memory that its pages take. */
  readonly memoryBytes: number;
  /** A page has turned out to be missing or corrupt. */
  readonly isCorrupt: boolean;
  /** Writes a page, once, in any order. Throws `OutOfMemory` if there is no space. */
  write(number: number, page: Uint8Array): void;
  /** All pages from 0 on are written. Checkpoints have the file from now on, until it is closed. */
  complete(): void;
  /** Shows a page, which is valid during the call. Throws `StoreUnreadable`. */
  read(number: number, visit: (page: Uint8Array) => void): void;
  /** Ends its use, after which it is deleted. */
  close(): void;
}

export interface PageFiles {
  create(): PageFile;
  /** A file of the last checkpoint; undefined if that has none with this ID. */
  open(id: number): PageFile | undefined;
}
