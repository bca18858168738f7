/**
 * One run of the program follows, another one gives it the order to switch. They meet
 * at the new cluster, by messages: the first listens on a channel there, and answers on
 * one that the order names.
 *
 *   aikv-follow       switch ID HOLD-MS [WAIVED-WARNING]...
 *   aikv-follow:ID    text TEXT | end EXIT-CODE
 *
 * A message is sent again if its connection is dropped, so both sides ignore duplicates.
 */

import { fromText, toText } from "../../../base/byte_string.ts";
import type { Stream } from "../../../base/interfaces.ts";
import { RespClient, RespConnectionError } from "../../../base/resp/client.ts";
import type { Endpoint } from "../../common/address.ts";
import {
  absenceOf,
  authenticate,
  byteStringsOf,
  prepare,
  retryDropped,
  type Server,
  ServerError,
} from "../../common/server.ts";
import { type Risk, RISKS } from "../options.ts";

export const ORDERS = "aikv-follow";
/** The other run may take this much longer than it may hold back writes. */
const PATIENCE_MS = 60_000;
const ORDER = /^switch (\w+) (\d+)(.*)$/;

/** An order that has come. */
export interface Order {
  readonly id: string;
  /** Longest time that writes are held back. */
  readonly holdMs: number;
  readonly waived: ReadonlySet<Risk>;
}

/** The order in a message; undefined if it is none. */
export function orderOf(message: string): Order | undefined {
  const match = ORDER.exec(message);
  if (match === null) return undefined;
  const [, id, holdMs, names] = match;
  const waived = new Set(RISKS).intersection(new Set(names.split(" ")));
  return { id, holdMs: Number(holdMs), waived };
}

/** Whether another run follows. */
export async function isFollowed(server: Server): Promise<boolean> {
  const reply = await server.call("PUBSUB", "NUMSUB", ORDERS);
  return Number(byteStringsOf(reply)[1]) > 0;
}

/** Tells the other run how it goes. */
export async function answerOrder(
  server: Server,
  { id }: Order,
  text: string,
  exitCode: number,
): Promise<void> {
  const channel = `${ORDERS}:${id}`;
  await server.callIdempotent("PUBLISH", channel, fromText(`text ${text}`));
  await server.callIdempotent("PUBLISH", channel, `end ${exitCode}`);
}

/** Has the other run switch; resolves to its exit code. Rejects with `ServerError`. */
export async function giveOrder(
  server: Server,
  open: (endpoint: Endpoint) => Promise<Stream>,
  order: Order,
  tell: (text: string) => void,
): Promise<number> {
  const listener = await retryDropped(async () =>
    await subscribe(await open(server.endpoint), server.endpoint, order)
  ).catch((error) => {
    throw absenceOf(server.name, error);
  });
  try {
    await server.callIdempotent(
      "PUBLISH",
      ORDERS,
      ["switch", order.id, order.holdMs, ...order.waived].join(" "),
    );
    for (let told = "";;) {
      const message = await listener.receive() as readonly Uint8Array[];
      const [, kind, text] = /^(text|end) (.*)$/s.exec(toText(message[2])) ??
        [];
      if (kind === "end") return Number(text);
      if (kind === "text" && text !== told) tell(told = text);
    }
  } catch (error) {
    if (!(error instanceof RespConnectionError)) throw error;
    throw new ServerError(
      `No answer from the other aikv-follow process: ${error.message}. Its output says whether it has switched.`,
      true,
    );
  } finally {
    listener.close();
  }
}

/** Makes a new connection listen for the answers to an order. */
async function subscribe(
  stream: Stream,
  endpoint: Endpoint,
  { id, holdMs }: Order,
): Promise<RespClient> {
  const listener = new RespClient(stream, holdMs + PATIENCE_MS);
  await authenticate(listener, endpoint);
  await prepare(listener, ["SUBSCRIBE", `${ORDERS}:${id}`]);
  return listener;
}
