/**
 * A call to a socket of the runtime can queue a task in its event loop without making any
 * descriptor ready. Whoever makes such a call sets this flag, so that a reactor that has the
 * thread lets that loop run (docs/internals/decisions/0012-networking.md).
 */
export const runtimeIo: { isUsed: boolean } = { isUsed: false };
