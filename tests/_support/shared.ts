/** Fixtures that take long to start, and that the tests of a file use in turn. */

/**
 * Returns a getter that starts the fixture on first use. It is disposed of after the
 * last test. Call this at the top level of a module.
 */
export function shared<T extends AsyncDisposable>(
  start: () => Promise<T>,
): () => Promise<T> {
  let fixture: T | undefined;
  Deno.test.afterAll(() => fixture?.[Symbol.asyncDispose]());
  return async () => fixture ??= await start();
}
