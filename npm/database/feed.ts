/** A subscription, or another command whose replies have no end. */

import { withResolvers } from "../../src/base/newer_builtins.ts";
import type { Part } from "../../src/base/resp/encoder.ts";
import { type Strings, valueOf } from "../../src/base/resp/values.ts";
import type { Subscription } from "../aikv.d.ts";
import { rejection } from "../errors.ts";
import type { Link } from "./link.ts";

/** Closes a connection. Resolves when its calls have failed. */
export function disconnect(link: Link, connection: number): Promise<void> {
  return link.pacer.during(
    new Promise((resolve) => {
      const done = (): void => resolve();
      link.request({
        verb: "disconnect",
        connection,
        commands: [],
        onReply: done,
        onFailure: done,
      });
    }),
  );
}

/** Resolves at the first reply, or rejects with it. It subscribes again at the next owner. */
export function follow(
  link: Link,
  command: readonly Part[],
  strings: Strings<unknown>,
  take: (reply: unknown) => void,
): Promise<Subscription> {
  const started = withResolvers<Subscription | Promise<never>>();
  const ended = withResolvers<void>();
  let [connection, hasStarted, isWanted] = [0, false, true];
  const close = (): Promise<void> => {
    isWanted = false;
    return disconnect(link, connection);
  };
  const fail = (error: Error): void => {
    if (!hasStarted) started.resolve(rejection(error));
    hasStarted = true;
  };
  const subscribe = (): void =>
    link.request({
      verb: "feed",
      connection: connection = link.newConnection(),
      commands: [command],
      onReply(reply): void {
        const value = valueOf(reply, strings);
        if (value instanceof Error) {
          fail(value);
          return queueMicrotask(close);
        }
        if (!hasStarted) {
          const closed = ended.promise;
          started.resolve({ closed, close, [Symbol.asyncDispose]: close });
        }
        hasStarted = true;
        // An error of the application's listener is its own.
        queueMicrotask(() => take(value));
      },
      onFailure: (error) =>
        // By then the link knows whether its session has ended.
        queueMicrotask(() => {
          const isLost = link.wasLost(connection) ||
            error.code === "AIKV_OUTCOME_UNKNOWN";
          if (isLost && isWanted && !link.isClosing) return subscribe();
          link.pacer.busyCount--;
          fail(error);
          ended.resolve();
        }),
    });
  link.pacer.busyCount++;
  subscribe();
  return started.promise as Promise<Subscription>;
}
