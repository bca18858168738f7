/** Downloads objects in parallel, and delivers them in order. */

export const READS_MAX = 32;
export const READ_AHEAD_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Yields the result of `read` for each item. A failure is thrown when its item is due.
 * The number of reads grows with each result, so a caller that stops early wastes few.
 *
 * @param bytesOf the approximate size of a result, unless all are small; one over the limit is read alone
 */
export async function* readAhead<Item, Result>(
  items: readonly Item[],
  read: (item: Item) => Promise<Result>,
  bytesOf: (item: Item) => number = () => 0,
): AsyncGenerator<Result, void> {
  const reads: Promise<Result>[] = [];
  let bytes = 0;
  let next = 0;
  for (const [index, item] of items.entries()) {
    const end = Math.min(items.length, index + Math.min(index + 1, READS_MAX));
    for (; next < end; next++) {
      const total = bytes + bytesOf(items[next]);
      if (next > index && total > READ_AHEAD_BYTES_MAX) break;
      bytes = total;
      const result = read(items[next]);
      // It may fail before it is due, or after the caller has stopped.
      result.catch(() => {});
      reads.push(result);
    }
    yield await reads.shift()!;
    bytes -= bytesOf(item);
  }
}
