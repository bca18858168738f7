/**
 * Requests to the members of an etcd, by its JSON gateway (`/v3/…`, since etcd 3.4).
 * All go to one member until that fails or is slow, then to the one that has left the
 * fewest requests unanswered, so that a dead member comes last.
 */

import {
  type ByteString,
  decodeText,
  fromBytes,
} from "../../../base/byte_string.ts";
import { ConnectError } from "../../../base/connect_error.ts";
import type { HttpClient, HttpResponse } from "../../../base/interfaces.ts";
import { ETCD_ANSWER_BYTES_MAX } from "../../../base/limits.ts";
import { within } from "../../../base/sleep.ts";
import { AnswerTooLongError, errorOf, EtcdError } from "./error.ts";
import { firstAnswer } from "./first_answer.ts";
import { SharedReads } from "./shared_reads.ts";

/** A message of etcd's. Its gateway leaves out what is zero, and writes long numbers as strings. */
export type EtcdMessage = Readonly<Record<string, unknown>>;

/** Where an etcd is, and who asks. */
export interface EtcdSettings {
  /** Its members: `http://host:port` or `https://host:port`. */
  readonly endpoints: readonly string[];
  readonly user?: { readonly name: string; readonly password: string };
  /** Time that a member has for an answer; by default {@linkcode ANSWER_MS_MAX}. */
  readonly answerMsMax?: number;
}

/** A message for one member. */
interface Request {
  readonly endpoint: string;
  readonly path: string;
  readonly message: EtcdMessage;
}

/** What is known of a member. */
interface Member {
  /** Requests since its last answer. */
  misses: number;
  /** It was named at the start, or has shown that it belongs to the same etcd. */
  isVerified: boolean;
}

const RANGE = "/v3/kv/range";
const ANSWER_MS_MAX = 3000;
/**
 * Time without a message after which a stream is opened anew: the way to a member
 * may have gone dead without either side hearing of it.
 */
const SILENCE_MS_MAX = 60_000;

/** etcd no longer knows who asks, has changed rights since, or has begun to ask for a user. */
const TOKEN_IS_OLD =
  /invalid auth token|revision of auth store is old|user name is empty/;

/** Sends requests to etcd, and fails over between its members. */
export class EtcdClient {
  #http: HttpClient;
  #user: EtcdSettings["user"];
  readonly #answerMsMax: number;
  /** The member that is asked first. */
  #endpoint: string;
  /** By endpoint. */
  #members: ReadonlyMap<string, Member>;
  /** The ID of the etcd that has answered last. */
  #clusterId: unknown = undefined;
  /** Aborted when requests go to another member or HTTP client, so that streams do, too. */
  #stay = new AbortController();
  readonly #end = new AbortController();
  readonly #reads = new SharedReads<EtcdMessage>();
  #token: string | undefined = undefined;

  constructor(http: HttpClient, settings: EtcdSettings) {
    this.#http = http;
    this.#user = settings.user;
    this.#endpoint = settings.endpoints[0];
    this.#members = new Map(
      settings.endpoints.map((one) => [one, { misses: 0, isVerified: true }]),
    );
    this.#answerMsMax = settings.answerMsMax ?? ANSWER_MS_MAX;
  }

  /** The other members, in the order in which to ask them. */
  #others(): string[] {
    const members = this.#members;
    const all = [...members.keys()];
    const index = all.indexOf(this.#endpoint);
    return [...all.slice(index + 1), ...all.slice(0, index)]
      .sort((one, other) =>
        members.get(one)!.misses - members.get(other)!.misses
      );
  }

  #goTo(endpoint: string): void {
    if (endpoint === this.#endpoint || !this.#members.has(endpoint)) return;
    this.#endpoint = endpoint;
    this.#endStreams();
  }

  /** Continues with other members of the same etcd, or as another user. */
  useSettings({ endpoints, user }: EtcdSettings): void {
    if (JSON.stringify(user) !== JSON.stringify(this.#user)) {
      this.#user = user;
      this.#token = undefined;
      this.#endStreams();
    }
    this.#members = new Map(endpoints.map((one) => [
      one,
      this.#members.get(one) ?? { misses: 0, isVerified: false },
    ]));
    if (!this.#members.has(this.#endpoint)) this.#goTo(endpoints[0]);
  }

  #endStreams(): void {
    this.#stay.abort();
    this.#stay = new AbortController();
  }

  /** Continues with another HTTP client. Streams move to it, and requests under way finish first. */
  useHttp(http: HttpClient): void {
    const former = this.#http;
    this.#http = http;
    this.#endStreams();
    const drained = new Alarm(this.#answerMsMax, [this.#end.signal]);
    drained.signal.addEventListener("abort", () => {
      drained.clear();
      former.close();
    });
  }

  /** Asks the next member from now on, unless that has happened already. */
  #leave(endpoint: string): void {
    if (endpoint !== this.#endpoint) return;
    this.#members.get(endpoint)!.misses++;
    this.#goTo(this.#others()[0] ?? endpoint);
  }

  /**
   * Asks for something that may be done twice: of whoever answers first, and of that
   * one from then on. Rejects with {@linkcode EtcdError}.
   */
  async ask(path: string, message: EtcdMessage): Promise<EtcdMessage> {
    const members = this.#members;
    const order = [this.#endpoint, ...this.#others()];
    const { endpoint, answer } = await firstAnswer(
      order.length,
      async (count) => {
        const endpoint = order[count];
        const member = members.get(endpoint)!;
        member.misses++;
        const request = { endpoint, path, message };
        const answer =
          await (path === RANGE
            ? this.#read(request)
            : this.#askMember(request));
        member.misses = 0;
        return { endpoint, answer };
      },
      (error) => error instanceof EtcdError && error.kind === "refused",
    );
    this.#goTo(endpoint);
    return answer;
  }

  /**
   * Asks for something that must not be done twice: of the member that has answered
   * last, and of no other. Rejects with {@linkcode EtcdError}.
   */
  async askOnce(path: string, message: EtcdMessage): Promise<EtcdMessage> {
    const endpoint = this.#endpoint;
    try {
      return await this.#askMember({ endpoint, path, message });
    } catch (error) {
      const isOther = error instanceof EtcdError && error.kind !== "refused";
      if (isOther) this.#leave(endpoint);
      throw error;
    }
  }

  /**
   * Messages as they come, until `signal` aborts. Ends or rejects with
   * {@linkcode EtcdError} when it has to be opened anew.
   */
  async *stream(
    path: string,
    message: EtcdMessage,
    signal: AbortSignal,
  ): AsyncGenerator<EtcdMessage> {
    const endpoint = this.#endpoint;
    const silence = new Alarm(this.#answerMsMax, [
      signal,
      this.#stay.signal,
      this.#end.signal,
    ]);
    let isHeard = false;
    try {
      const response = await this.#loggedIn(
        endpoint,
        (token) =>
          this.#post({ endpoint, path, message }, token, silence.signal),
      );
      for await (const answer of messagesOf(response)) {
        isHeard = true;
        silence.set(SILENCE_MS_MAX);
        if (answer.error !== undefined) throw errorOf(answer);
        const result = answer.result as EtcdMessage;
        // Not allowed, perhaps, because etcd has forgotten who asks. Some versions do
        // not say so.
        if (result.canceled === true) this.#token = undefined;
        yield result;
      }
    } catch (error) {
      if (!signal.aborted && !(isHeard && silence.hasRung)) {
        this.#leave(endpoint);
      }
      throw toEtcdError(error);
    } finally {
      silence.clear();
    }
  }

  /**
   * Rejects unless a member that was added at run time belongs to the etcd of the
   * others. With a store of its own, a leader could go on while its replicas elect another.
   */
  async #verify(endpoint: string): Promise<void> {
    const member = this.#members.get(endpoint);
    if (member === undefined) {
      throw new EtcdError("unreached", `${endpoint} has been removed`);
    }
    const request = { endpoint, path: "/v3/cluster/member/list", message: {} };
    try {
      const token = await this.#logIn(endpoint);
      const answer = await this.#request(request, token);
      const id = clusterIdOf(answer);
      member.isVerified = id === (this.#clusterId ?? id);
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      throw new EtcdError("unreached", error.message);
    }
    if (member.isVerified) return;
    throw new EtcdError(
      "unreached",
      `${endpoint} belongs to another etcd cluster, to which a node moves only by a restart`,
    );
  }

  /** Runs a request with a token of the user's, and again with a new one if that is too old. */
  async #loggedIn<T>(
    endpoint: string,
    request: (token: string) => Promise<T>,
  ): Promise<T> {
    if (!this.#members.get(endpoint)?.isVerified) await this.#verify(endpoint);
    const token = this.#token ??= await this.#logIn(endpoint);
    try {
      return await request(token);
    } catch (error) {
      const isOld = this.#user !== undefined &&
        error instanceof EtcdError && TOKEN_IS_OLD.test(error.message);
      if (!isOld) throw error;
    }
    if (this.#token === token) this.#token = undefined;
    return await request(this.#token ??= await this.#logIn(endpoint));
  }

  /** Resolves to an empty token where none is needed. */
  async #logIn(endpoint: string): Promise<string> {
    const user = this.#user;
    if (user === undefined) return "";
    try {
      const message = { name: user.name, password: user.password };
      const request = { endpoint, path: "/v3/auth/authenticate", message };
      const answer = await this.#request(request, "");
      return String(answer.token);
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      if (/authentication is not enabled/.test(error.message)) return "";
      // Whatever became of it, the request itself has not been sent.
      throw error.kind === "unanswered"
        ? new EtcdError("unreached", error.message)
        : error;
    }
  }

  /** A node repeats a read several times a second, and each would take a connection. */
  async #read(request: Request): Promise<EtcdMessage> {
    const shared = this.#reads.read(
      JSON.stringify(request),
      () => this.#askMember(request),
    );
    const answer = await within(shared, this.#answerMsMax, undefined);
    if (answer !== undefined) return answer;
    throw new EtcdError("unanswered", `no response from ${request.endpoint}`);
  }

  async #askMember(request: Request): Promise<EtcdMessage> {
    const answer = await this.#loggedIn(
      request.endpoint,
      (token) => this.#request(request, token),
    );
    this.#clusterId = clusterIdOf(answer) ?? this.#clusterId;
    return answer;
  }

  async #request(request: Request, token: string): Promise<EtcdMessage> {
    const { endpoint } = request;
    const alarm = new Alarm(this.#answerMsMax, [this.#end.signal]);
    try {
      const response = await this.#post(request, token, alarm.signal);
      let first: EtcdMessage | undefined = undefined;
      // To its end, so that the connection can be used again.
      for await (const answer of messagesOf(response)) first ??= answer;
      if (first !== undefined) return first;
      throw new EtcdError("unanswered", `empty response from ${endpoint}`);
    } catch (error) {
      throw alarm.hasRung
        ? new EtcdError("unanswered", `no response from ${endpoint}`)
        : toEtcdError(error);
    } finally {
      alarm.clear();
    }
  }

  /** Resolves when there is an answer that is no error. */
  async #post(
    { endpoint, path, message }: Request,
    token: string,
    signal: AbortSignal,
  ): Promise<HttpResponse> {
    const response = await this.#http.post({
      url: endpoint + path,
      headers: {
        "Content-Type": "application/json",
        // A member that is cut off from the others is to say so, and not to wait.
        "Grpc-Metadata-hasleader": "true",
        ...token !== "" && { Authorization: token },
      },
      body: JSON.stringify(message),
      signal,
    });
    if (response.status === 200) return response;
    for await (const answer of messagesOf(response)) throw errorOf(answer);
    throw new EtcdError("unanswered", `${endpoint}: HTTP ${response.status}`);
  }

  /** Gives up all that is under way. */
  close(): void {
    this.#end.abort();
    this.#http.close();
  }
}

function clusterIdOf({ header }: EtcdMessage): unknown {
  return (header as EtcdMessage | undefined)?.cluster_id;
}

function toEtcdError(error: unknown): EtcdError {
  if (error instanceof EtcdError) return error;
  const message = error instanceof Error ? error.message : String(error);
  return new EtcdError(
    error instanceof ConnectError ? "unreached" : "unanswered",
    message,
  );
}

/** JSON texts of a response, one a line. */
async function* messagesOf(
  response: HttpResponse,
): AsyncGenerator<EtcdMessage> {
  /** Pieces of a line whose end has not come yet. */
  let pieces: string[] = [];
  let length = 0;
  for await (const bytes of response.body) {
    const [first, ...others] = fromBytes(bytes)
      .split("\n");
    pieces.push(first);
    length += first.length;
    if (length > ETCD_ANSWER_BYTES_MAX) throw new AnswerTooLongError();
    for (const next of others) {
      if (length > 0) yield messageOf(pieces.join(""));
      pieces = [next];
      length = next.length;
    }
  }
  if (length > 0) yield messageOf(pieces.join(""));
}

function messageOf(line: ByteString): EtcdMessage {
  try {
    const message = JSON.parse(decodeText(line) ?? "");
    if (typeof message === "object" && message !== null) return message;
  } catch {
    // Not JSON.
  }
  if (line.startsWith("CommonName of client")) {
    throw new EtcdError(
      "refused",
      "etcd has authentication enabled, so its JSON gateway rejects client certificates that have a Common Name (CN): in cluster-store, use user:password and a cert without a CN",
    );
  }
  // Maybe of a proxy, which may have passed on the request.
  throw new EtcdError(
    "unanswered",
    `the endpoint is not etcd 3.4 or later, or enable-grpc-gateway is off; it replied: ${
      line.slice(0, 80)
    }`,
  );
}

/** Aborts its signal after a time that can be set anew, or together with others. */
class Alarm {
  readonly #controller = new AbortController();
  readonly #others: readonly AbortSignal[];
  readonly #abort = () => this.#controller.abort();
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  #hasRung = false;

  /**
   * The others are listened to, and not joined by `AbortSignal.any`: the runtime may
   * collect what that makes as garbage, and then it aborts nothing.
   */
  constructor(delayMs: number, others: readonly AbortSignal[]) {
    this.#others = others;
    for (const other of others) {
      other.addEventListener("abort", this.#abort);
      if (other.aborted) this.#abort();
    }
    this.set(delayMs);
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** The time was over. */
  get hasRung(): boolean {
    return this.#hasRung;
  }

  set(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#hasRung = true;
      this.#abort();
    }, delayMs);
  }

  clear(): void {
    clearTimeout(this.#timer);
    for (const other of this.#others) {
      other.removeEventListener("abort", this.#abort);
    }
  }
}
