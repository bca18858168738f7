/**
 * The catalogue of errors several commands share, in Redis's words. An error
 * that only one command gives stands with that command.
 */

export const SYNTAX = "ERR syntax error";
export const NOT_AN_INTEGER = "ERR value is not an integer or out of range";
export const NOT_A_FLOAT = "ERR value is not a valid float";
export const WRONG_TYPE =
  "WRONGTYPE Operation against a key holding the wrong kind of value";
export const NO_SUCH_KEY = "ERR no such key";
export const OUT_OF_RANGE = "ERR index out of range";
export const DB_OUT_OF_RANGE = "ERR DB index is out of range";
export const OUT_OF_MEMORY =
  "OOM command not allowed when used memory > 'maxmemory'.";
export const REPLY_TOO_LARGE =
  "OOM the reply is too large for the free memory, ask for less at a time";
export const WORK_TOO_LARGE =
  "OOM the command needs more working memory than is free, use it on less data";
export const TOO_MANY_COLD_KEYS =
  "OOM the values of the command's keys do not fit in memory together, use fewer keys at a time";
export const OUT_OF_DISK =
  "OOM command not allowed when used disk space > 'lsm-max-disk'.";
export const WHOLE_VALUE_TOO_LARGE =
  "ERR the value would exceed 1000 MiB, the limit for its type with storage-engine lsm";
export const STRING_TOO_LONG =
  "ERR string exceeds maximum allowed size (proto-max-bulk-len)";
export const WOULD_OVERFLOW = "ERR increment or decrement would overflow";
export const LOADING = "LOADING Redis is loading the dataset in memory";
export const NO_AUTH = "NOAUTH Authentication required.";
export const READ_ONLY =
  "READONLY You can't write against a read only replica.";
export const SAME_OBJECT = "ERR source and destination objects are the same";

/** The reply of an EXEC that runs nothing; with the error that caused it, unless the client has seen that. */
export function execAbort(refusal?: string): string {
  const start = "EXECABORT Transaction discarded because of";
  return refusal === undefined
    ? `${start} previous errors.`
    : `${start}: ${refusal.replace(/^ERR /, "")}`;
}

/** For clients that go to the master themselves: CLIENT CAPA REDIRECT. */
export function redirect(host: string, port: number): string {
  return `REDIRECT ${host}:${port}`;
}

/** `ERR wrong number of arguments for 'get' command` */
export function wrongArity(fullName: string): string {
  return `ERR wrong number of arguments for '${fullName}' command`;
}

/** `wrongArity` of a command that was called; Redis has those of vector sets in upper case. */
export function wrongArityOf(
  { fullName, spec }: {
    readonly fullName: string;
    readonly spec: { readonly group: string };
  },
): string {
  return wrongArity(
    spec.group === "vector_set" ? fullName.toUpperCase() : fullName,
  );
}

/** `ERR invalid expire time in 'set' command` */
export function invalidExpire(fullName: string): string {
  return `ERR invalid expire time in '${fullName}' command`;
}

/** For a container command whose subcommand does not exist. */
export function unknownSubcommand(name: string, container: string): string {
  // Redis prints it as a C string of at most 128 bytes.
  const shown = name.slice(0, 128).split("\0", 1)[0];
  return `ERR unknown subcommand '${shown}'. Try ${container} HELP.`;
}
