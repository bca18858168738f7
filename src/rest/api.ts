/** Answers requests in Upstash's REST protocol (docs/reference/rest.md). */

import { toText } from "../base/byte_string.ts";
import type { HttpConnection, HttpExchange } from "../base/interfaces.ts";
import { REST_BODY_BYTES_MAX } from "../base/limits.ts";
import { elementsOf, isError } from "../base/resp/replies.ts";
import { LONG_BUFFER_BYTES } from "../core/mod.ts";
import { callKindOf } from "../server/clients/call_kinds.ts";
import type { Server } from "../server/server.ts";
import { BodyRoom } from "./body_room.ts";
import { withCors } from "./cors.ts";
import { runPipeline } from "./pipeline.ts";
import {
  type Batch,
  type Command,
  elementCountOf,
  hasJsonBody,
  parseBatch,
  parseTarget,
  Refusal,
  type Target,
  tokenRefusal,
  wellFormed,
} from "./requests.ts";
import { type Piece, ResponseBody } from "./response_body.ts";
import {
  errorJson,
  eventOf,
  isText,
  replyBytes,
  replyJson,
  type ReplyView,
  textOf,
} from "./responses.ts";
import { Session, type SessionHost, type Take } from "./session.ts";

const METHODS = ["GET", "POST", "PUT", "HEAD"];
/** Either identifies Upstash's client. */
const SDK_HEADERS = ["upstash-telemetry-sdk", "upstash-sync-token"];
const NO_BODY = new Uint8Array(0);
/** The copies of a body on its way to the query buffer: as a value, and as JSON. */
const COPIES = { value: 1, json: 3 };
/** Bytes of V8's heap for an element of a JSON body, beside its text. */
const ELEMENT_BYTES = 64;
/** Proxies and `fetch` give up a response in which nothing comes. */
const HEARTBEAT_MS = 15_000;

function headersOf(type: string): Record<string, string> {
  return {
    "content-type": type,
    "cache-control": "no-store",
    "x-content-type-options": "nosniff",
  };
}
const JSON_HEADERS = headersOf("application/json");
const RESP_HEADERS = headersOf("application/octet-stream");
const EVENT_HEADERS = headersOf("text/event-stream");

/** The form of a response that a request asks for. */
type Format = "text" | "base64" | "resp2";

function formatOf(exchange: HttpExchange): Format {
  const format = exchange.header("upstash-response-format") ?? "json";
  const encoding = exchange.header("upstash-encoding");
  if (format === "resp2" && encoding === undefined) return format;
  if (format === "json" && (encoding ?? "base64") === "base64") {
    return encoding === undefined ? "text" : "base64";
  }
  throw new Refusal(
    "ERR unsupported Upstash-Encoding or Upstash-Response-Format",
  );
}

/** What the API needs of the server. */
type RestHost =
  & SessionHost
  & Pick<Server, "config" | "heapRoom" | "table" | "transient">;

export class RestApi {
  readonly #server: RestHost;
  readonly #sessions = new WeakMap<HttpConnection, Session>();
  /** For bodies that are arriving, and for the commands that are made of them. */
  readonly #readingRoom: BodyRoom;
  readonly #runningRoom: BodyRoom;

  constructor(server: RestHost) {
    this.#server = server;
    this.#readingRoom = new BodyRoom(server.transient, 1 / 2);
    this.#runningRoom = new BodyRoom(server.transient, 1);
  }

  async answer(request: HttpExchange): Promise<void> {
    const { restCorsOrigins } = this.#server.config.values;
    const exchange = withCors(request, restCorsOrigins, METHODS);
    if (exchange === undefined) return;
    const { connection, method } = exchange;
    let body: Uint8Array = NO_BODY;
    const rooms: Promise<() => void>[] = [];
    const take = (room: BodyRoom, bytes: number): Promise<unknown> => {
      rooms.push(room.take(bytes));
      return rooms.at(-1)!;
    };
    const giveBack = (): void => {
      // The garbage collector would be too late for the next request.
      if (body.length > LONG_BUFFER_BYTES) {
        (body.buffer as ArrayBuffer).transfer(0);
      }
      // A refusal has given the request no room.
      for (const room of rooms.splice(0)) {
        room.then((release) => release(), () => {});
      }
    };
    try {
      if (!METHODS.includes(method)) {
        throw new Refusal("ERR the method must be GET, POST, PUT or HEAD", 405);
      }
      const target = parseTarget(exchange.target);
      const token =
        /^bearer +(.+)$/i.exec(exchange.header("authorization") ?? "")
          ?.[1] ?? target.token;
      if (token === undefined) throw tokenRefusal();
      // A stranger's body is not read, and a token may be revoked while a body arrives.
      let session = this.#sessionOf(connection, token);
      const hasBody = method === "POST" || method === "PUT";
      if (hasBody) {
        body = await this.#bodyOf(
          exchange,
          (bytes) => take(this.#readingRoom, bytes),
        );
        const bytes = this.#bytesToRun(target, body);
        if (bytes > LONG_BUFFER_BYTES) await take(this.#runningRoom, bytes);
        session = this.#sessionOf(connection, token);
      }
      // Upstash's client sends `[]` along with a subscription.
      const isFeed = target.segments.length > 0 &&
        callKindOf(this.#server.table, target.segments) === "feed";
      // A subscription has no end, and no use for its body.
      if (isFeed) giveBack();
      const batch = parseBatch(target, isFeed ? NO_BODY : body);
      await this.#run(exchange, session, batch);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      // An HTTP connection without a client is not kept.
      const isKept = this.#sessions.get(connection)?.isClosed === false;
      exchange.respond(error.status, {
        ...JSON_HEADERS,
        ...error.status === 401 && { "www-authenticate": "Bearer" },
        ...error.status === 405 && { allow: METHODS.join(", ") },
        ...!isKept && { connection: "close" },
      }, errorJson(error.message));
    } finally {
      giveBack();
    }
  }

  #sessionOf(connection: HttpConnection, token: string): Session {
    const session = this.#sessions.get(connection);
    const isValid = session?.token === token && session.isLoggedIn;
    return isValid && !session.isClosed
      ? session
      : this.#logIn(connection, token);
  }

  /** Gives the connection a new client. Throws a `Refusal`. */
  #logIn(connection: HttpConnection, token: string): Session {
    if (connection.isClosed) throw new Refusal("ERR the connection is closed");
    const former = this.#sessions.get(connection);
    if (former !== undefined) former.close();
    else connection.closed.then(() => this.#sessions.get(connection)?.close());
    const session = new Session(this.#server, connection, token);
    this.#sessions.set(connection, session);
    try {
      session.logIn();
    } catch (error) {
      session.close();
      throw error;
    }
    connection.admit();
    session.onLost = () => connection.close();
    return session;
  }

  async #bodyOf(
    exchange: HttpExchange,
    whenRoom: (bytes: number) => Promise<unknown>,
  ): Promise<Uint8Array> {
    const { values } = this.#server.config;
    const bytesMax = Math.min(
      values.clientQueryBufferLimit,
      REST_BODY_BYTES_MAX,
    );
    const body = await exchange.body(bytesMax, whenRoom);
    if (body === undefined) {
      throw new Refusal(
        `ERR max request size exceeded: ${bytesMax} bytes`,
        413,
      );
    }
    return body;
  }

  /** The memory that the commands of a body take until they have run. Throws a `Refusal`. */
  #bytesToRun(target: Target, body: Uint8Array): number {
    const { heapRoom, transient } = this.#server;
    if (!hasJsonBody(target)) return body.length * COPIES.value;
    const elementBytes = elementCountOf(body) * ELEMENT_BYTES;
    const bytes = body.length * COPIES.json + elementBytes;
    if (elementBytes > transient.bytesMax) {
      throw new Refusal(
        "OOM the request has too many arguments for the free memory, send fewer at a time",
        413,
      );
    }
    if (heapRoom.take(bytes)) return bytes;
    throw new Refusal("OOM no memory for the request", 503);
  }

  async #run(
    exchange: HttpExchange,
    session: Session,
    batch: Batch,
  ): Promise<void> {
    const { form, commands } = batch;
    const format = formatOf(exchange);
    let keepsState = false;
    for (const command of commands) {
      if (typeof command === "string") continue;
      const kind = callKindOf(this.#server.table, command);
      if (kind === "feed" && form === "single" && exchange.method !== "HEAD") {
        return await this.#follow(exchange, session, command);
      }
      if (
        kind === "feed" || kind === "unpaired" ||
        kind === "transaction" && form === "multi-exec"
      ) {
        const name = toText(command[0] as string);
        throw new Refusal(`ERR '${name}' is not available in this request`);
      }
      keepsState ||= kind === "stateful" || kind === "transaction";
    }
    try {
      await this.#respond(exchange, session, batch, format);
    } finally {
      if (keepsState || session.hasState || session.isClosed) {
        this.#renew(exchange.connection, session.token);
      }
    }
  }

  /** The connection goes on as a new client, or is closed if there cannot be one. */
  #renew(connection: HttpConnection, token: string): void {
    try {
      this.#logIn(connection, token);
    } catch {
      // After the response, which may be an error that is still on its way.
      this.#server.afterWaitingEvents(() => connection.close());
    }
  }

  async #respond(
    exchange: HttpExchange,
    session: Session,
    { form, commands }: Batch,
    format: Format,
  ): Promise<void> {
    const isResp = format === "resp2";
    const body = new ResponseBody(
      exchange,
      isResp ? RESP_HEADERS : JSON_HEADERS,
      session,
    );
    const isList = !isResp && form !== "single";
    let separator = "[";
    function* piecesOf(views: readonly ReplyView[]): Generator<Piece> {
      for (const view of views) {
        const isValid = format !== "text" || isText(view());
        if (form === "single" && (!isValid || isError(view()))) {
          body.status = 400;
        }
        if (isList) yield separator;
        separator = ",";
        yield* isResp
          ? replyBytes(view)
          : replyJson(view, format === "base64", isValid);
      }
    }
    const takeAll = (replies: readonly Uint8Array[]): ReturnType<Take> =>
      body.add(piecesOf(replies.map((reply) => session.hold(reply))));
    try {
      if (form === "multi-exec") {
        await transact(session, wellFormed(commands), takeAll);
      } else await runPipeline(session, commands, (reply) => takeAll([reply]));
    } catch (error) {
      if (!body.hasBegun) throw error;
      // The peer sees that the response is incomplete.
      session.close();
      return exchange.connection.close();
    }
    body.end(isList ? "]" : undefined);
  }

  /** Sends the replies as server-sent events, until either side closes. */
  async #follow(
    exchange: HttpExchange,
    session: Session,
    command: Command,
  ): Promise<void> {
    const body = new ResponseBody(exchange, EVENT_HEADERS, session);
    /** Nothing may come between the pieces of an event. */
    let isWithinEvent = false;
    function* whole(pieces: Iterable<Piece>): Generator<Piece> {
      isWithinEvent = true;
      yield* pieces;
      isWithinEvent = false;
    }
    const flush = (): ReturnType<Take> => body.flush();
    const send = (pieces: Iterable<Piece>): ReturnType<Take> =>
      body.add(whole(pieces))?.then(flush) ?? flush();
    const readsOneLine = SDK_HEADERS.some((name) =>
      exchange.header(name) !== undefined
    );
    const heartbeat = setInterval(
      () => body.hasBegun && !isWithinEvent && send([":\n\n"]),
      HEARTBEAT_MS,
    );
    try {
      await session.run([command], (reply) => {
        if (isError(reply)) throw new Refusal(textOf(reply));
        return send(eventOf(session.hold(reply), readsOneLine));
      }, Infinity);
    } catch (error) {
      if (!body.hasBegun) throw error;
      exchange.connection.close();
    } finally {
      clearInterval(heartbeat);
    }
  }
}

/** Passes on the replies of the commands. Rejects with a `Refusal` if none has run. */
async function transact(
  session: Session,
  commands: readonly Command[],
  takeAll: (replies: readonly Uint8Array[]) => ReturnType<Take>,
): Promise<void> {
  // The commands must not be sent unless they will be queued.
  await session.run([["MULTI"]], (reply) => {
    if (isError(reply)) throw new Refusal(textOf(reply));
  });
  let cause: string | undefined;
  let left = commands.length;
  await session.run([...commands, ["EXEC"]], (reply) => {
    if (left-- > 0) {
      if (isError(reply)) cause ??= textOf(reply);
      return;
    }
    const results = elementsOf(reply);
    if (results !== undefined) return takeAll(results);
    const error = isError(reply) ? textOf(reply) : "EXECABORT";
    throw new Refusal(cause === undefined ? error : `${error} ${cause}`);
  });
}
