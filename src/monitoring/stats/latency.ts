/** The latency monitor: spikes of named events, as Redis's latency.c keeps them. */

/** Samples kept of each event. */
const SAMPLES_MAX = 160;

/** One spike. */
export interface LatencySample {
  /** Seconds of Unix time. */
  readonly time: number;
  readonly milliseconds: number;
}

/** The spikes of one event. */
export interface LatencySeries {
  /** Longest ever, milliseconds. */
  max: number;
  /** Oldest first; at most one a second. */
  samples: LatencySample[];
}

/** Spikes by event. */
export class LatencyMonitor {
  /** `latency-monitor-threshold`, milliseconds; 0: off. */
  thresholdMs = 0;
  readonly events = new Map<string, LatencySeries>();

  /** Notes how long an event took, if that is long enough. */
  note(event: string, milliseconds: number, nowMs: number): void {
    if (this.thresholdMs === 0 || milliseconds < this.thresholdMs) return;
    this.add(event, Math.floor(milliseconds), nowMs);
  }

  /** Adds a spike whatever the threshold. */
  add(event: string, milliseconds: number, nowMs: number): void {
    const time = Math.floor(nowMs / 1000);
    const series = this.events.getOrInsert(event, { max: 0, samples: [] });
    if (milliseconds > series.max) series.max = milliseconds;
    const samples = series.samples;
    const last = samples.at(-1);
    if (last !== undefined && last.time === time) {
      if (milliseconds > last.milliseconds) {
        samples[samples.length - 1] = { time, milliseconds };
      }
      return;
    }
    samples.push({ time, milliseconds });
    if (samples.length > SAMPLES_MAX) samples.shift();
  }

  /** Forgets one event, whatever its case, or all; returns how many there were. */
  reset(event?: string): number {
    const wanted = event?.toLowerCase();
    let count = 0;
    for (const name of this.events.keys()) {
      if (wanted !== undefined && name.toLowerCase() !== wanted) continue;
      this.events.delete(name);
      count++;
    }
    return count;
  }
}
