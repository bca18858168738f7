/**
 * Connections between nodes under `cluster-certificates`: all use mutual TLS, and go to the
 * cluster bus port. After the TLS handshake, the initiator sends a preface of one letter and
 * a random token of 40 characters:
 *
 *     B   a cluster bus connection follows
 *     C   RESP commands follow, as from a client: replication, or MIGRATE
 *     R   the connection with this token moves here (renewable_stream.ts)
 *
 * A tool sends none, and begins with the `*` of its first command.
 */

import { fromBytes, toBytes } from "../../base/byte_string.ts";
import { isTrusted } from "../../base/certificate_chain.ts";
import { ConnectError } from "../../base/connect_error.ts";
import type {
  Clock,
  ConnectTarget,
  Network,
  Random,
  Stream,
  TlsTrust,
} from "../../base/interfaces.ts";
import { randomId } from "../../base/random_id.ts";
import { within } from "../../base/sleep.ts";
import { writeAll } from "../../base/write_all.ts";
import { readAll, RenewableStream } from "./renewable_stream.ts";

/** The protocol that a connection carries. */
export type Use = "bus" | "client";

const LETTERS = { bus: "B", client: "C", renewal: "R" } as const;
const TOKEN_BYTES = 40;
/** A peer has so long for its preface, or a tool for its first command. */
const PREFACE_MS_MAX = 60_000;
/** A connection whose peer is not trusted any more has so long to be renewed. */
const RENEWAL_MS_MAX = 5000;

/** The certificates of a node. */
export type NodeCertificates = Required<Pick<TlsTrust, "authorities" | "own">>;

/** Address of a node's cluster port. */
export interface NodeAddress {
  readonly host: string;
  readonly port: number;
}

/** Dependencies of {@linkcode SecureConnections}. */
export interface SecureConnectionsParts {
  readonly clock: Clock;
  readonly random: Random;
  readonly network: Pick<Network, "connect">;
}

/** Those who take incoming connections. */
export interface Acceptors {
  bus(stream: Stream): void;
  /** A tool's stream has a `peerChain`, and is not closed when its authority is dropped. */
  client(stream: Stream): void;
}

interface Connection {
  readonly stream: RenewableStream;
  /** Where it leads, if this node has made it. */
  readonly address: NodeAddress | undefined;
  /** The certificates that the peer has shown last. */
  chain: readonly Uint8Array[];
  /** The certificate that this node has shown last. */
  shown: string;
  /** Resolves when the renewals so far are over. */
  renewals: Promise<void>;
}

/** Makes and takes connections, and keeps them in line with the certificates. */
export class SecureConnections {
  readonly #parts: SecureConnectionsParts;
  /** By direction and token, since a node may connect to itself. */
  readonly #outgoing = new Map<string, Connection>();
  readonly #incoming = new Map<string, Connection>();
  /** Those whose preface has not arrived. */
  readonly #silent = new Set<Stream>();
  /** Those of new connections. After a change, `review` sees to the others. */
  certificates: NodeCertificates;

  constructor(parts: SecureConnectionsParts, certificates: NodeCertificates) {
    this.#parts = parts;
    this.certificates = certificates;
  }

  /** Whether one of the present authorities has signed for a peer. */
  isTrusted(chain: readonly Uint8Array[] = []): boolean {
    const { authorities } = this.certificates;
    return isTrusted(chain, authorities, this.#parts.clock.nowMs());
  }

  /** Rejects with `ConnectError`. */
  async connect(
    address: NodeAddress,
    use: Use,
    timeoutMs: number,
  ): Promise<Stream> {
    const token = randomId(this.#parts.random);
    const certificates = this.certificates;
    const raw = await this.#open(address, LETTERS[use] + token, timeoutMs);
    if (certificates === this.certificates) {
      return this.#track(this.#outgoing, token, raw, address);
    }
    raw.close();
    return await this.connect(address, use, timeoutMs);
  }

  async #open(
    { host, port }: NodeAddress,
    preface: string,
    timeoutMs: number,
  ): Promise<Stream> {
    const target: ConnectTarget = {
      ...{ kind: "tls", host, port, ...this.certificates },
      // Behind NAT, a node does not know the address by which others reach it.
      hostNameCheck: { option: "cluster-certificates", isOn: false },
    };
    const stream = await this.#parts.network.connect(target, timeoutMs);
    await writeAll(stream, toBytes(preface)).catch((error) => {
      stream.close();
      throw new ConnectError(error.message);
    });
    return stream;
  }

  #track(
    connections: Map<string, Connection>,
    token: string,
    raw: Stream,
    address?: NodeAddress,
  ): Stream {
    const stream = new RenewableStream(raw, () => connections.delete(token));
    connections.set(token, {
      stream,
      address,
      chain: raw.peerChain ?? [],
      shown: this.certificates.own.certificate,
      renewals: Promise.resolve(),
    });
    return stream;
  }

  /** Takes a connection whose TLS handshake has finished. */
  async admit(stream: Stream, acceptors: Acceptors): Promise<void> {
    this.#silent.add(stream);
    const reading = readPreface(stream).catch(() => "");
    const preface = await within(reading, PREFACE_MS_MAX, "");
    const [letter, token] = [preface[0], preface.slice(1)];
    // An authority may have been dropped since the handshake began.
    if (!this.#silent.delete(stream) || !this.isTrusted(stream.peerChain)) {
      return stream.close();
    }
    if (letter === "*") return acceptors.client(stream);
    const known = this.#incoming.get(token);
    if (known !== undefined && letter === LETTERS.renewal) {
      known.renewals = known.renewals.then(() =>
        known.stream.renew(stream, "acceptor", () => {
          known.chain = stream.peerChain!;
        })
      );
      return;
    }
    const use = (["bus", "client"] as const)
      .find((one) => LETTERS[one] === letter);
    if (known !== undefined || use === undefined) return stream.close();
    acceptors[use](this.#track(this.#incoming, token, stream));
  }

  /**
   * Resolves when no connection rests on an authority that is gone.
   *
   * A node renews the connections that it has made, to show its new certificate or to see
   * the peer's. So when all nodes have new ones, the old authority can go without a loss.
   */
  async review(): Promise<void> {
    const renewals = [...this.#outgoing].map(([token, connection]) =>
      connection.renewals = connection.renewals
        .then(() => this.#renew(token, connection))
    );
    await within(Promise.all(renewals), RENEWAL_MS_MAX, undefined);
    for (const connections of [this.#outgoing, this.#incoming]) {
      for (const { chain, stream } of [...connections.values()]) {
        if (!this.isTrusted(chain)) stream.close();
      }
    }
  }

  /** If it fails, the connection stays as it is. */
  async #renew(token: string, connection: Connection): Promise<void> {
    const { certificate } = this.certificates.own;
    const { address, chain, shown, stream } = connection;
    if (shown === certificate && this.isTrusted(chain)) return;
    const preface = LETTERS.renewal + token;
    const next = await this.#open(address!, preface, RENEWAL_MS_MAX)
      .catch(() => undefined);
    if (next === undefined) return;
    await stream.renew(next, "initiator", () => {
      connection.chain = next.peerChain!;
      connection.shown = certificate;
    });
  }

  /** Closes the connections that nobody has taken yet. */
  close(): void {
    for (const stream of this.#silent) stream.close();
    this.#silent.clear();
  }
}

/** For a tool it is `*`, which is left to be read again. */
async function readPreface(stream: Stream): Promise<string> {
  const bytes = new Uint8Array(1 + TOKEN_BYTES);
  const first = bytes.subarray(0, 1);
  await readAll(stream, first);
  if (fromBytes(first) === "*") {
    stream.unread!(first);
    return "*";
  }
  await readAll(stream, bytes.subarray(1));
  return fromBytes(bytes);
}
