/** Messages between a server and whoever has started it. */

/** An end of a line of messages between two threads or processes. */
export interface MessageEnd {
  send(message: unknown): void;
  listen(hear: (message: unknown) => void): void;
}

/** Beginning of a thread: what it is there for. */
export type ThreadRole =
  | { readonly aikv: "server"; readonly args: readonly string[] }
  | { readonly aikv: "tables" }
  | { readonly aikv: "io" }
  | { readonly aikv: "heartbeats" };

/** Environment variable of a process that is controlled by messages. */
export const CONTROLLED = "AIKV_CONTROLLED";

/** The first message of a server: it is ready. */
export const READY = "ready";

/** Bytes of a thread's log: the process has only one standard output. */
export interface Output {
  readonly output: Uint8Array;
}

/**
 * The order to end, which is no command: nothing may be in its way. It comes back if the
 * server goes on, because it cannot save its data.
 */
export const STOP = "stop";

/** A command for the server. */
export interface Order {
  readonly order: number;
  readonly args: readonly string[];
}

/** The answer to an {@linkcode Order}. */
export interface Answer {
  readonly order: number;
  /** What went wrong, if anything. */
  readonly error?: string;
}
