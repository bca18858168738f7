/// <reference lib="dom" />
/** Items that a tap has brought, the latest at the end, with a pause for reading. */

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { formatCount } from "../../keys/format.ts";
import { type Kept, RATE_MAX, type Tap } from "../../taps/tap.ts";
import { useChanges } from "../../taps/use_changes.ts";

/** Closer to its end than that, the list follows what comes. */
const END_PIXELS = 30;

export interface TapColumn<T> {
  readonly title: string;
  readonly class: string;
  readonly cell: (item: T) => ComponentChildren;
}

export function TapLog<T>({ tap, noun, columns, isShown = () => true, empty }: {
  tap: Tap<T>;
  /** Such as `messages`. */
  noun: string;
  columns: readonly TapColumn<T>[];
  /** Of those that are kept. */
  isShown?: (item: T) => boolean;
  /** Shown as long as nothing has come. */
  empty: ComponentChildren;
}) {
  useChanges(tap);
  /** As it was when the pause began. */
  const [paused, setPaused] = useState<
    { readonly kept: readonly Kept<T>[]; readonly count: number }
  >();
  const kept = paused?.kept ?? tap.kept;
  const shown = kept.filter(({ item }) => isShown(item));
  const leftOutLast = paused === undefined ? tap.leftOutLast : 0;
  const pause = () =>
    setPaused(paused ? undefined : { kept: tap.kept, count: tap.count });
  const clear = () => {
    tap.clear();
    setPaused(undefined);
  };
  return (
    <section class="tap">
      <div class="toolbar">
        <button
          type="button"
          aria-pressed={paused !== undefined}
          onClick={pause}
        >
          {paused ? "Resume" : "Pause"}
        </button>
        <button type="button" onClick={clear} disabled={tap.count === 0}>
          Clear
        </button>
        <span class="soft">
          {formatCount(tap.count)} {noun}
          {tap.leftOut > 0 && (
            <>
              , {formatCount(tap.leftOut)} skipped: at most {RATE_MAX}{" "}
              per second are shown
            </>
          )}
          {shown.length < kept.length &&
            `, ${formatCount(kept.length - shown.length)} hidden by the filter`}
          {paused && `. Paused: ${formatCount(tap.count - paused.count)} more`}
        </span>
      </div>
      <FollowingList
        label={`Latest ${noun}`}
        version={paused ?? tap.count}
      >
        {shown.length === 0
          ? (
            <div class="tap-empty">
              {tap.count === 0 ? empty : <p>No matches.</p>}
            </div>
          )
          : (
            <table>
              <thead>
                <tr>
                  {columns.map(({ title, class: kind }) => (
                    <th key={title} class={kind}>{title}</th>
                  ))}
                </tr>
              </thead>
              <tbody>
                {shown.flatMap(({ id, item, leftOut }) => [
                  leftOut > 0 && (
                    <Gap key={-id} count={leftOut} width={columns.length} />
                  ),
                  <tr key={id}>
                    {columns.map(({ title, class: kind, cell }) => (
                      <td key={title} class={kind}>{cell(item)}</td>
                    ))}
                  </tr>,
                ])}
                {leftOutLast > 0 && (
                  <Gap key="last" count={leftOutLast} width={columns.length} />
                )}
              </tbody>
            </table>
          )}
      </FollowingList>
    </section>
  );
}

function Gap({ count, width }: { count: number; width: number }) {
  return (
    <tr class="tap-gap">
      <td colSpan={width}>… {formatCount(count)} more</td>
    </tr>
  );
}

/** Scrolls to its end when something has come, unless its reader has scrolled up. */
function FollowingList({ label, version, children }: {
  label: string;
  /** Another one whenever there is something new. */
  version: unknown;
  children: ComponentChildren;
}) {
  const list = useRef<HTMLDivElement>(null);
  const isAtEnd = useRef(true);
  useLayoutEffect(() => {
    if (isAtEnd.current) list.current!.scrollTop = list.current!.scrollHeight;
  }, [version]);
  const follow = () => {
    const { scrollHeight, scrollTop, clientHeight } = list.current!;
    isAtEnd.current = scrollHeight - scrollTop - clientHeight < END_PIXELS;
  };
  return (
    <div
      class="scroll"
      role="log"
      aria-live="off"
      aria-label={label}
      tabIndex={0}
      ref={list}
      onScroll={follow}
    >
      {children}
    </div>
  );
}
