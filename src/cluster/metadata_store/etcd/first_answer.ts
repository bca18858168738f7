/** A question to several, of whom some may be slow or gone. */

/** Silence after which the next one is asked, too. */
const PATIENCE_MS = 300;
/** One reason for all, since each new one would record a stack. */
const SETTLED = new Error("the question is settled");

/**
 * Asks the first of `count`, and each other when the one before it has failed or keeps
 * silent for a while. Resolves to the first answer.
 * @param ask gives up when the signal aborts: somebody else has answered
 * @param isFinal whether the others would say the same as this error
 */
export function firstAnswer<T>(
  count: number,
  ask: (index: number, signal: AbortSignal) => Promise<T>,
  isFinal: (error: unknown) => boolean,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const over = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined = undefined;
    let askedCount = 0;
    let failedCount = 0;
    const end = (settle: () => void) => {
      if (over.signal.aborted) return;
      clearTimeout(timer);
      settle();
      over.abort(SETTLED);
    };
    const askNext = () => {
      clearTimeout(timer);
      if (over.signal.aborted || askedCount === count) return;
      timer = setTimeout(askNext, PATIENCE_MS);
      ask(askedCount++, over.signal).then(
        (answer) => end(() => resolve(answer)),
        (error) => {
          failedCount++;
          if (failedCount === count || isFinal(error)) end(() => reject(error));
          else askNext();
        },
      );
    };
    askNext();
  });
}
