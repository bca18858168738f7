/**
 * Execution contexts: where a command comes from, and what that permits. Every command
 * runs in exactly one, which selects its way through the command lifecycle
 * (src/server/execution/command_lifecycle.ts).
 */

/** The node that a client is connected to, if it is not this one. */
export interface ClientOrigin {
  /**
   * Tells that node that the present command was not run, and no later one will be:
   * it may know better where to send them.
   */
  refuse(reason: string): void;
  /** The client is closed for its output limit, so its commands are not to be repeated. */
  isBeyondLimit?: boolean;
  /** The client there, if it must not be told of its own writes (NOLOOP). */
  author?: { readonly node: string; readonly id: number } | undefined;
  /** Present while the slots of the client's commands are locked for it. */
  locks?: object | undefined;
}

/** One of the values below, or a variant of one. */
export interface Context {
  /**
   * - `request`: a client has sent the command, which may be postponed.
   * - `resumed`: it has blocked or worked in the background, and now ends.
   * - `transaction`: EXEC runs it, and its reply is an element of EXEC's.
   * - `script`: its caller takes the reply, and publishes the changes.
   * - `stream`: another server has run it. Nobody reads the reply.
   * - `log`: the same, and it does not appear in statistics or MONITOR.
   */
  readonly kind:
    | "request"
    | "resumed"
    | "transaction"
    | "script"
    | "stream"
    | "log";
  /** The handler may make the client wait. */
  readonly canBlock: boolean;
  /** The command has succeeded before, so the server's state cannot refuse it and no key expires. */
  readonly isReplay: boolean;
  /** Writes may use the part of the heap that is reserved for a master's. */
  readonly isMaster: boolean;
  /** A script has called the command. */
  readonly isScript: boolean;
  /** Present if another node has forwarded the command. */
  readonly origin: ClientOrigin | undefined;
}

/** All contexts are made here, so that they have one shape for V8. */
export function context(
  kind: Context["kind"],
  permits: Partial<Omit<Context, "kind">> = {},
): Context {
  return {
    kind,
    canBlock: permits.canBlock ?? false,
    isReplay: permits.isReplay ?? false,
    isMaster: permits.isMaster ?? false,
    isScript: permits.isScript ?? false,
    origin: permits.origin,
  };
}

export const CLIENT: Context = context("request", { canBlock: true });
export const RESUMED: Context = context("resumed", { canBlock: true });
export const TRANSACTION: Context = context("transaction");
export const SCRIPT: Context = context("script", { isScript: true });
export const MASTER: Context = context("stream", {
  isReplay: true,
  isMaster: true,
});
/** The keys of a slot that is being migrated to this node. */
export const IMPORT: Context = context("stream", { isReplay: true });
export const LOG: Context = context("log", { isReplay: true });
export const REPLAYED_TRANSACTION: Context = context("transaction", {
  isReplay: true,
});
export const REPLAYED_SCRIPT: Context = context("script", {
  isReplay: true,
  isScript: true,
});

/** The context of a client that another node of the cluster sends commands for. */
export function forwardedFrom(origin: ClientOrigin): Context {
  return context("request", { canBlock: true, origin });
}
