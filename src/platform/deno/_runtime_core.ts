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

const STREAM_MEMBERS: Record<keyof RuntimeCore, string> = {
  read: "function",
  write: "function",
  internalRidSymbol: "symbol",
};

const LOOP_MEMBERS: Record<keyof LoopCore, string> = {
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
};

type Core = Record<string, unknown>;

function findCore(): Core | undefined {
  const deno = Deno as unknown as
    & Record<symbol, { core?: Core } | undefined>
    & { internal?: symbol };
  return deno.internal && deno[deno.internal]?.core;
}

/** The members that a runtime's inner calls lack, or have with another type. */
export function missingMembers(
  core: Core | undefined = findCore(),
  types: Record<string, string> = LOOP_MEMBERS,
): string[] {
  return Object.keys(types).filter((name) => {
    const found: string = typeof core?.[name];
    return found !== types[name];
  });
}

function coreWith<Calls>(
  types: Record<keyof Calls, string>,
): Calls | undefined {
  const core = findCore();
  return missingMembers(core, types).length === 0 ? core as Calls : undefined;
}

/** Undefined in a runtime without these calls. */
export const runtimeCore: RuntimeCore | undefined = coreWith<RuntimeCore>(
  STREAM_MEMBERS,
);

/** Undefined in a runtime without these calls. */
export const loopCore: LoopCore | undefined = coreWith<LoopCore>(LOOP_MEMBERS);

/** The number that the runtime keeps in one of its objects under `key`, if there is one. */
export function hiddenNumber(owner: object, key: symbol): number | undefined {
  const value = (owner as Record<symbol, unknown>)[key];
  return typeof value === "number" ? value : undefined;
}
