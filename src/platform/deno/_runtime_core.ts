/**
 * Private calls of Deno. Any release may change what they do and keep their names, so they
 * are used only in the version that the tests run on. Each use has a fallback.
 */

/** The version in `.dvmrc`. */
export const TESTED_VERSION = "2.9.11";

/** The calls with which streams bypass `Deno.Conn` (docs/internals/decisions/0012). */
export interface RuntimeCore {
  read(resource: number, bytes: Uint8Array): Promise<number>;
  write(resource: number, bytes: Uint8Array): Promise<number>;
  readonly internalRidSymbol: symbol;
}

interface RuntimeTimer {
  /** When it was created, on the clock of the runtime's timers. */
  readonly _idleStart: number;
}

/** The calls with which the reactor shares a thread with the runtime's event loop. */
export interface LoopCore extends RuntimeCore {
  readonly internalFdSymbol: symbol;
  /** Wraps a function as an operation. It gets the number of the next one, as they are numbered in order. */
  setUpAsyncStub(name: string, start: (id: number) => unknown): () => unknown;
  /** Whether the operation with this number is pending. */
  hasPromise(id: number): boolean;
  hasTickScheduled(): boolean;
  getActiveImmediateCount(): number;
  runMicrotasks(): void;
  /** Runs the timers that are due at a time. Returns when the next is, perhaps negated, or 0. */
  __processTimers(nowMs: number): number;
  createTimer(callback: () => void, afterMs: number): RuntimeTimer;
  cancelTimer(timer: RuntimeTimer): void;
  /** Runs a script with the code cache in `DENO_DIR`. Returns its value, or what it has thrown. */
  evalContext(
    source: string,
    url: string,
  ): [unknown, { thrown: unknown } | null];
}

function findCore(): LoopCore | undefined {
  if (Deno.version.deno !== TESTED_VERSION) return undefined;
  const deno = Deno as unknown as
    & Record<symbol, { core: LoopCore }>
    & { internal: symbol };
  return deno[deno.internal].core;
}

/** Undefined in any other version than the tested one. */
export const runtimeCore: LoopCore | undefined = findCore();

/** The number that the runtime keeps in one of its objects under `key`, if there is one. */
export function hiddenNumber(owner: object, key: symbol): number | undefined {
  const value = (owner as Record<symbol, unknown>)[key];
  return typeof value === "number" ? value : undefined;
}
