/** Inner calls of the runtime, which are used where they exist. Each use has a fallback. */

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
}

/** The runtime's inner calls, if they include members of these names and types. */
function findCore<Core>(types: Record<keyof Core, string>): Core | undefined {
  const deno = Deno as unknown as
    & Record<symbol, { core?: Record<string, unknown> } | undefined>
    & { internal?: symbol };
  const core = deno.internal && deno[deno.internal]?.core;
  const hasAll = Object.entries(types).every(([name, type]) => {
    const found: string = typeof core?.[name];
    return found === type;
  });
  return hasAll ? core as Core : undefined;
}

const STREAM_MEMBERS = {
  read: "function",
  write: "function",
  internalRidSymbol: "symbol",
} as const;

/** Undefined in a runtime without these calls. */
export const runtimeCore: RuntimeCore | undefined = findCore<RuntimeCore>(
  STREAM_MEMBERS,
);

/** Undefined in a runtime without these calls. */
export const loopCore: LoopCore | undefined = findCore<LoopCore>({
  ...STREAM_MEMBERS,
  internalFdSymbol: "symbol",
  setUpAsyncStub: "function",
  hasPromise: "function",
  hasTickScheduled: "function",
  getActiveImmediateCount: "function",
  runMicrotasks: "function",
  __processTimers: "function",
  createTimer: "function",
  cancelTimer: "function",
});

/** The number that the runtime keeps in one of its objects under `key`, if there is one. */
export function hiddenNumber(owner: object, key: symbol): number | undefined {
  const value = (owner as Record<symbol, unknown>)[key];
  return typeof value === "number" ? value : undefined;
}
