/** Parts of the world that masters and replicas are given. */

/** Log of the server. */
export interface Log {
  readonly processId: number;
  debug(message: string): void;
  notice(message: string): void;
  warning(message: string): void;
}
