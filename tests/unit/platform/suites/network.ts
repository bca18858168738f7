/** Sockets, whatever platform they are of. */

import { strict as assert } from "node:assert";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { ConnectError } from "../../../../src/base/connect_error.ts";
import type {
  ConnectTarget,
  ListenTarget,
  Network,
  Stream,
} from "../../../../src/base/interfaces.ts";
import { CertificateAuthority } from "../../../_support/certificates.ts";
import { streamSuite } from "./streams.ts";
import { freePort, inDirectory, type Test } from "./support.ts";

const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);

/** Sends back whatever comes, until the peer has nothing more. */
async function echo(stream: Stream): Promise<void> {
  const bytes = new Uint8Array(100);
  try {
    for (;;) {
      const length = await stream.read(bytes);
      if (length === 0) break;
      await stream.write(bytes.slice(0, length));
    }
  } catch {
    // The peer left without a good-bye.
  }
  stream.close();
}

async function listen(
  network: Network,
  target: ListenTarget,
  look: (stream: Stream) => void = () => {},
) {
  const listener = network.listen(target, {
    onStream: (stream) => {
      look(stream);
      echo(stream);
    },
    keepAlive: () => false,
    onFailure: (error) => assert.fail(error),
    onRefused: () => {},
  });
  await listener.whenListening;
  return listener;
}

async function assertEcho(network: Network, target: ConnectTarget) {
  const stream = await network.connect(target, 60_000);
  await stream.write(new TextEncoder().encode("hello"));
  const bytes = new Uint8Array(100);
  const length = await stream.read(bytes);
  assert.equal(text(bytes.subarray(0, length)), "hello");
  assert.equal(stream.isUnix, target.kind === "unix");
  assert.equal(stream.isLoopback, true);
  stream.close();
}

/** @param make makes the network of the platform */
export function networkSuite(test: Test, make: () => Network): void {
  streamSuite(test, make);

  test("a connection out carries bytes both ways, over TCP and a Unix socket", async () => {
    const network = make();
    const host = "127.0.0.1";
    const port = await freePort();
    const tcp = await listen(network, { kind: "tcp", host, port, backlog: 0 });
    await assertEcho(network, { kind: "tcp", host, port });
    await tcp.close();
    await inDirectory(async (directory) => {
      const path = `${directory}/socket`;
      const unix = await listen(network, {
        kind: "unix",
        path,
        permissions: 0,
      });
      await assertEcho(network, { kind: "unix", path });
      await unix.close();
    });
  });

  test("over TLS the peer must show a certificate of a known authority, and this side one if asked", async () => {
    const network = make();
    const authority = await CertificateAuthority.create("authority");
    const stranger = await CertificateAuthority.create("stranger");
    const server = await authority.issue("localhost");
    const own = await authority.issue("replica", ["urn:replica"]);
    const names = { commonName: "replica", uris: ["urn:replica"] };
    const authorities = [authority.certificate];
    for (const clientCertificates of ["no", "yes"] as const) {
      const port = await freePort();
      const host = "127.0.0.1";
      const shown: Stream["certificate"][] = [];
      const listener = await listen(network, {
        ...{ kind: "tls", host, port, backlog: 0 },
        ...{ ...server, clientCertificates, authorities },
      }, (stream) => shown.push(stream.certificate));
      const target = { kind: "tls", host: "localhost", port } as const;
      await assertEcho(network, { ...target, authorities, own });
      assert.deepEqual(shown, [
        clientCertificates === "yes" ? names : undefined,
      ]);
      await assert.rejects(
        network.connect({
          ...target,
          authorities: [stranger.certificate],
          own,
        }, 60_000),
        ConnectError,
      );
      await listener.close();
    }
  });

  test("why a connection fails is told in a word, and none takes for ever", async () => {
    const network = make();
    const host = "127.0.0.1";
    await assert.rejects(
      network.connect({ kind: "tcp", host, port: await freePort() }, 60_000),
      new ConnectError("Connection refused", true),
    );
    // Accepts connections, but never says a word of TLS.
    const silent = createServer((socket) => socket.on("error", () => {}));
    silent.listen(0, host);
    await once(silent, "listening");
    const { port } = silent.address() as AddressInfo;
    await assert.rejects(
      network.connect({ kind: "tls", host, port, authorities: [] }, 50),
      new ConnectError("Connection timed out"),
    );
    silent.close();
  });
}
