/** A subscription, or another call whose replies have no end. */

import type { Part } from "../../src/base/resp/encoder.ts";
import { type Strings, valueOf } from "../../src/base/resp/values.ts";
import { rejection } from "../../src/sharing/errors.ts";
import type { Subscription } from "../aikv.d.ts";
import { warn } from "../options.ts";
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

export interface Feed {
  readonly verb: "feed" | "track";
  readonly connection: number;
  readonly command: readonly Part[];
  readonly strings: Strings<unknown>;
  take(reply: unknown): void;
}

/** Resolves at the first reply, or rejects with it. Each owner begins with such a reply. */
export function follow(link: Link, feed: Feed): Promise<Subscription> {
  const { verb, connection, command, strings, take } = feed;
  const started = Promise.withResolvers<Subscription | Promise<never>>();
  const ended = Promise.withResolvers<void>();
  let hasStarted = false;
  let isWanted = true;
  const close = (): Promise<void> => {
    isWanted = false;
    return disconnect(link, connection);
  };
  const fail = (error: Error): void => {
    if (!hasStarted) started.resolve(rejection(error));
    hasStarted = true;
  };
  link.pacer.busyCount++;
  link.request({
    verb,
    connection,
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
    onFailure(error): void {
      link.pacer.busyCount--;
      // A live query reports this itself, and so does a database that ends.
      const isOpen = !link.isClosing && link.member.ending === undefined;
      if (hasStarted && isWanted && isOpen && verb === "feed") {
        warn(
          "AIKV_SUBSCRIPTION_ENDED",
          `a subscription has ended: ${error.message}`,
        );
      }
      fail(error);
      ended.resolve();
    },
  });
  return started.promise as Promise<Subscription>;
}
