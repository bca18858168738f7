/**
 * Prefetching for commands that need several leaves of one paged value. A command cannot
 * be abandoned after its first change, so the pages of all elements are read before it
 * runs, and those that need a device are read in parallel.
 */

import type { ArgumentSpec, CommandSpec } from "../../framework/spec.ts";
import type { Core } from "../../core/mod.ts";
import type { KeyStore } from "../mod.ts";

/** The pages of more elements might leave the buffer pool before the command runs. */
const ELEMENTS_MAX = 1024;
const NAMES = ["field", "member"];
/** The index of the first argument after the key. */
const AFTER_KEY = 2;

/** The arguments at the end of a command, which it has once for each element. */
interface Layout {
  readonly step: number;
  /** The indexes among those; -1 if there is no score. */
  readonly name: number;
  readonly score: number;
}

const layouts = new WeakMap<CommandSpec, Layout | null>();

function layoutOf(list: readonly ArgumentSpec[] | undefined): Layout | null {
  const last = list?.at(-1);
  if (last === undefined) return null;
  const second = list!.at(1);
  if (second !== undefined && !second.multiple && NAMES.includes(second.name)) {
    return { step: list!.length - 1, name: 0, score: -1 };
  }
  if (!last.multiple) return layoutOf(last.arguments);
  const names = (last.arguments ?? [last]).map(({ name }) => name);
  const name = names.findIndex((each) => NAMES.includes(each));
  if (name < 0) return null;
  return { step: names.length, name, score: names.indexOf("score") };
}

function cachedLayout(spec: CommandSpec): Layout | null {
  return layouts.getOrInsertComputed(spec, () => layoutOf(spec.arguments));
}

/** Whether the command in the current frame names several elements. */
export function hasManyElements({ x }: Core, spec: CommandSpec): boolean {
  const count = x.frameCount() - AFTER_KEY;
  return count > 1 && count >= 2 * (cachedLayout(spec)?.step ?? Infinity);
}

/**
 * Begins to read the pages for the command in the current frame.
 *
 * @param isQueued it is part of a transaction, so that no miss at all can abandon it
 */
export function probeElements(
  core: Core,
  keys: KeyStore,
  db: number,
  spec: CommandSpec,
  isQueued: boolean,
): void {
  const layout = cachedLayout(spec);
  if (layout === null) return;
  const { x } = core;
  const { step, name, score } = layout;
  const argc = x.frameCount();
  // An option before the elements may be taken for one, which only costs a read.
  const count = Math.floor((argc - AFTER_KEY) / step);
  // One element has several places only with a score, and options may make some needless.
  const isWorthIt = count > 1 || score >= 0 && argc === AFTER_KEY + step ||
    isQueued && count > 0;
  if (!isWorthIt) return;
  if (isQueued) {
    const [ptr, length] = [x.argPtr(1), x.argLength(1)];
    const { count: before } = keys.deferred.latch;
    keys.warm(db, ptr, length);
    if (keys.deferred.latch.count > before) return;
    x.coldDropSurplus();
    core.tryRead(() => x.find(db, ptr, length));
  }
  const entry = x.pagingProbed(db, 1);
  if (entry === 0) return;
  const probe = (): void => {
    for (let i = 0; i < Math.min(count, ELEMENTS_MAX); i++) {
      const at = argc - (count - i) * step;
      x.pagingProbe(entry, at + name, score < 0 ? 0 : at + score);
    }
  };
  // The command meets any failure itself, and reports it.
  keys.deferred.probe(() => core.tryRead(probe));
}
