/**
 * Finds where the retention period begins, so that a wrong clock does not shorten it.
 *
 * The period is measured backwards from the latest point, in the _steps_ from each object
 * to the one before it. A clock that has jumped ahead looks just like a pause between two
 * backups, so the longest step does not count. Each step back in time shows that a clock
 * was wrong once more, and takes one more long step out of the count.
 */

import { covers, type Epoch } from "./epochs.ts";
import { byMoment, type Moment } from "./objects.ts";

/** The restorable moments at which objects were written, oldest first. */
function momentsOf({ epoch, segments, snapshots, windows }: Epoch): Moment[] {
  const times = [...segments.map(({ end }) => end), ...snapshots]
    .map(({ timeMs }) => timeMs).sort((a, b) => a - b);
  let index = 0;
  return times.filter((timeMs) => {
    while (index < windows.length && windows[index].endMs < timeMs) index++;
    return index < windows.length && covers(windows[index], timeMs);
  }).map((timeMs) => ({ epoch, timeMs }));
}

/** The moment before which every object is more than `keepMs` older than the latest. */
function countBack(moments: readonly Moment[], keepMs: number): Moment {
  const steps = moments.slice(1).map(({ timeMs }, at) =>
    timeMs - moments[at].timeMs
  );
  // The longest steps so far, in ascending order.
  const ignored: number[] = [0, ...steps.filter((ms) => ms < 0).fill(0)];
  let ageMs = 0;
  for (let at = steps.length - 1; at >= 0; at--) {
    ignored.push(Math.max(0, steps[at]));
    ageMs += ignored.sort((a, b) => a - b).shift()!;
    if (ageMs === keepMs) return moments[at];
    if (ageMs > keepMs) {
      return { ...moments[at], timeMs: moments[at].timeMs + 1 };
    }
  }
  return moments[0];
}

/**
 * The first moment to keep; undefined if nothing can be restored.
 *
 * @param nowMs the program's clock, which can only lengthen the period
 */
export function periodStart(
  epochs: readonly Epoch[],
  keepMs: number,
  nowMs: number,
): Moment | undefined {
  const moments = epochs.flatMap(momentsOf);
  if (moments.length === 0) return undefined;
  const counted = countBack(moments, keepMs);
  const period = { startMs: nowMs - keepMs, endMs: nowMs };
  const recent = moments.find(({ timeMs }) => covers(period, timeMs));
  if (recent === undefined) return counted;
  return [counted, { epoch: recent.epoch, timeMs: period.startMs }].sort(
    byMoment,
  )[0];
}
