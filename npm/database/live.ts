/** A live query: a read that runs again whenever the server's tracking reports one of its keys. */

import { closed, invalid } from "../../src/sharing/errors.ts";
import type { Command, LiveOptions, Subscription } from "../aikv.d.ts";
import { warn } from "../options.ts";
import { Caller } from "./caller.ts";
import { follow } from "./feed.ts";
import type { Link } from "./link.ts";
import { AS_TEXT, partsOf } from "./values.ts";

export type Query = Command | ((reader: Caller) => unknown);

/** Throws a `TypeError` for what is no query. */
function readOf(query: Query): (reader: Caller) => unknown {
  if (typeof query === "function") return query;
  const command = partsOf(query).map((part) => part.slice());
  return (reader) => reader.call(...command);
}

function warnOf(error: Error): void {
  warn(
    "AIKV_LIVE_QUERY",
    `a live query has failed: ${error?.message ?? error}`,
  );
}

/** Resolves when the listener has had the first result, or rejects with the first error. */
export async function live(
  link: Link,
  query: Query,
  listener: (result: unknown) => void,
  { prefixes = [], onError = warnOf }: LiveOptions,
): Promise<Subscription> {
  const read = readOf(query);
  if (typeof listener !== "function" || typeof onError !== "function") {
    throw invalid("the listener and onError must be functions");
  }
  if (!Array.isArray(prefixes)) throw invalid("prefixes must be an array");
  const command = prefixes.length === 0 ? [] : partsOf(prefixes);
  const connection = link.member.newConnection();
  const reader = new Caller(link, connection);
  const first = Promise.withResolvers<void>();
  let [isFirst, isRunning, isStale, isEnded] = [true, false, false, false];
  /** One read is under way at a time, and one more covers all changes during it. */
  const run = async (): Promise<void> => {
    isStale = true;
    if (isRunning) return;
    for (
      isRunning = true;
      isStale && !isEnded && !link.isClosing;
      isFirst = false
    ) {
      isStale = false;
      try {
        const result = await read(reader);
        // An error of the application's listener is its own.
        queueMicrotask(() => isEnded || listener(result));
        first.resolve();
      } catch (error) {
        if (isFirst) first.reject(error);
        else if (!isEnded && !link.isClosing) {
          queueMicrotask(() => onError(error as Error));
        }
      }
    }
    isRunning = false;
    first.resolve();
  };
  first.promise.catch(() => {});
  const feed = { connection, command, strings: AS_TEXT, take: run };
  const subscription = await follow(link, { verb: "track", ...feed });
  const close = (): Promise<void> => {
    isEnded = true;
    return subscription.close();
  };
  subscription.closed.then(() => {
    const isLost = !isEnded && !link.isClosing;
    isEnded = true;
    if (isLost) onError(link.member.ending ?? closed("connection"));
  });
  await first.promise.catch((error) =>
    close().then(() => Promise.reject(error))
  );
  return { closed: subscription.closed, close, [Symbol.asyncDispose]: close };
}
