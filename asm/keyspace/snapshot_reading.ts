/**
 * Whether the running command only reads, so that its lookups leave their keys to the
 * snapshot's walk (snapshot.ts). It is false unless somebody says otherwise, so forgetting
 * it costs a copy and not a wrong snapshot.
 */
export let isReadingOnly: bool = false;

/** Only while a snapshot is on. What a read removes as expired is still kept, by the removal. */
export function snapshotSetReading(isReading: bool): void {
  isReadingOnly = isReading;
}
