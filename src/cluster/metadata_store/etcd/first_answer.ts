/** A question to several, of whom some may be slow or gone. */

/** Silence after which the next one is asked, too. */
const PATIENCE_MS = 300;

/**
 * Asks the first of `count`, and each other when the one before it has failed or keeps
 * silent for a while (hedged requests). Resolves to the first answer. The slower requests
 * go on: giving one up costs its connection, and new handshakes would add to an overload.
 * @param isFinal whether the others would say the same as this error
 */
export function firstAnswer<T>(
  count: number,
  ask: (index: number) => Promise<T>,
  isFinal: (error: unknown) => boolean,
): Promise<T> {
  return new Promise((resolve, reject) => {
    let isOver = false;
    let timer: ReturnType<typeof setTimeout> | undefined = undefined;
    let askedCount = 0;
    let failedCount = 0;
    const end = (settle: () => void) => {
      isOver = true;
      clearTimeout(timer);
      settle();
    };
    const askNext = () => {
      clearTimeout(timer);
      if (isOver || askedCount === count) return;
      timer = setTimeout(askNext, PATIENCE_MS);
      ask(askedCount++).then(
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
