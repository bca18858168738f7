/** The library's errors. Each has a `code`: see `ErrorCode` in npm/aikv.d.ts. */

export type Failure = Error & { readonly code: string };
type ErrorCode = `AIKV_${string}`;
export type ErrorWords = readonly [code: string, message: string, name: string];

/** An error reply, with Redis's text. ioredis has the same name for it. */
export class ReplyError extends Error {
  override readonly name = "ReplyError";
  /** The first word, such as `WRONGTYPE`. */
  readonly code: string = this.message.split(" ", 1)[0];
}

const KINDS: Readonly<Record<string, ErrorConstructor>> = {
  TypeError,
  RangeError,
};

export function failure(
  code: ErrorCode,
  message: string,
  name: string = "Error",
): Failure {
  const error = Object.assign(new (KINDS[name] ?? Error)(message), { code });
  // A stack keeps the objects of its frames until it is read.
  void error.stack;
  return error;
}

export function invalid(problem: string, name: string = "TypeError"): Failure {
  return failure("AIKV_INVALID_ARGUMENT", `AiKv: ${problem}`, name);
}

export function closed(what: "database" | "connection"): Failure {
  return failure("AIKV_CLOSED", `AiKv: the ${what} is closed`);
}

export function otherProtocol(): Failure {
  return failure(
    "AIKV_LOCKED",
    "AiKv: the database is open in a release with another sharing protocol. Close it there, or use one release everywhere",
  );
}

export const OWNER_ENDED = "the owner of the database has ended";

export function outcomeUnknown(reason: string): Failure {
  return failure(
    "AIKV_OUTCOME_UNKNOWN",
    `AiKv: this call may or may not have taken effect: ${reason}`,
  );
}

/** The parts from which {@linkcode failureOf} makes the same error in another realm. */
export function wordsOf(error: unknown): ErrorWords {
  const { code, message, name } = error as Partial<Failure>;
  const isOurs = String(code).startsWith("AIKV_");
  return [isOurs ? code! : "AIKV_FAILED", String(message), String(name)];
}

export function failureOf([code, message, name]: readonly string[]): Failure {
  return failure(code as ErrorCode, message, name);
}

/** A copy whose stack, in an async function that has waited, shows the functions that await that. */
export function renewed(error: Error): Error {
  return error instanceof ReplyError
    ? new ReplyError(error.message)
    : failureOf(wordsOf(error));
}

/** Rejects with a {@linkcode renewed} error, once the caller has begun to wait. */
export async function rejection(error: Error): Promise<never> {
  await Promise.resolve().then();
  throw renewed(error);
}
