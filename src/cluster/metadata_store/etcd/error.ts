/** Errors of etcd and of the way to it. */

/**
 * Certainty about a request without a result. `refused`: etcd will not do it, whichever
 * member is asked. `unreached`: this member has not done it, and another may.
 * `unanswered`: it may have been done, or may yet be.
 */
export type EtcdErrorKind = "refused" | "unreached" | "unanswered";

/** A request without a result. */
export class EtcdError extends Error {
  override readonly name = "EtcdError";
  readonly kind: EtcdErrorKind;

  constructor(kind: EtcdErrorKind, message: string) {
    super(message);
    this.kind = kind;
  }
}

/** An answer above the limit on its length: asking for the same again is in vain. */
export class AnswerTooLongError extends EtcdError {
  constructor() {
    super("unanswered", "the response from etcd is too large");
  }
}

/**
 * gRPC's codes with which etcd refuses before it changes anything: wrong argument,
 * not found, no permission, too much, precondition, out of range, unimplemented, not
 * logged in.
 */
const REFUSALS: readonly unknown[] = [3, 5, 7, 8, 9, 11, 12, 16];

/**
 * Said when the limit on etcd's data is reached: of a transaction that was refused for
 * it, and of the one that was executed and reached it.
 */
export const OVER_QUOTA = /database space exceeded/;

/** Said by a member that passes nothing on. */
const UNREACHED = /^etcdserver: (?:no leader|rpc not supported for learner)$/;

/** Error of an answer, as the gateways of etcd 3.4 to 3.7 write it. */
export function errorOf(answer: Readonly<Record<string, unknown>>): EtcdError {
  const { error } = answer;
  const details = typeof error === "object" && error !== null
    ? error as Readonly<Record<string, unknown>>
    : answer;
  const message = String(details.message ?? error ?? "unknown error");
  const code = details.code ?? details.grpc_code;
  if (UNREACHED.test(message)) return new EtcdError("unreached", message);
  const isRefused = REFUSALS.includes(code) && !OVER_QUOTA.test(message);
  return new EtcdError(isRefused ? "refused" : "unanswered", message);
}
