/**
 * A long computation, which yields about once per millisecond. Its driver resumes it at
 * once or after other clients' commands, or ends it with `return` at a time limit. Keys
 * and indexes may change at every yield.
 */
export type Work<Result> = Generator<void, Result, void>;
