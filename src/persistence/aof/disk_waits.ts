/** Waits for the log's file by those who cannot leave that to `appendfsync`. */

/**
 * How far the log must have got: into the file, which survives a kill, or onto the disk,
 * which survives a loss of power. `synced later` starts no sync before the next cron.
 */
export type DiskDemand = "written" | "synced" | "synced later";

interface DiskWait {
  /** The position in the stream of effects that it waits for. */
  readonly offset: number;
  readonly demand: DiskDemand;
  readonly callback: () => void;
}

/** The callbacks that wait, in the order in which they came. */
export class DiskWaits {
  #waits: DiskWait[] = [];

  get isEmpty(): boolean {
    return this.#waits.length === 0;
  }

  add(offset: number, demand: DiskDemand, callback: () => void): void {
    this.#waits.push({ offset, demand, callback });
  }

  /** Whether somebody waits for a sync that must begin now. */
  needsSync(isCron: boolean): boolean {
    return this.#waits.some(({ demand }) =>
      demand === "synced" || isCron && demand === "synced later"
    );
  }

  /** Calls back those whose demands are met. */
  release(writtenOffset: number, syncedOffset: number): void {
    const waits = this.#waits;
    const isMet = ({ offset, demand }: DiskWait): boolean =>
      offset <= (demand === "written" ? writtenOffset : syncedOffset);
    this.#waits = waits.filter((wait) => !isMet(wait));
    for (const wait of waits) if (isMet(wait)) wait.callback();
  }
}
