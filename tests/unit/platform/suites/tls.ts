/** Whom TLS trusts, and what a peer can make it hold, whatever platform it is of. */

import { strict as assert } from "node:assert";
import { once } from "node:events";
import { type AddressInfo, connect, type Socket } from "node:net";
import tls from "node:tls";
import type { Stream, TlsTrust } from "../../../../src/base/interfaces.ts";
import type { Platform } from "../../../../src/base/platform.ts";
import {
  type Certificate,
  CertificateAuthority,
} from "../../../_support/certificates.ts";
import { freePort, type Test } from "./support.ts";

const host = "127.0.0.1";
const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Rejects if a client with this trust refuses a server with this certificate. */
async function reach(
  platform: Platform,
  { certificate, key }: Certificate,
  trust: TlsTrust,
) {
  const server = tls.createServer({ cert: certificate, key }, (socket) => {
    socket.on("error", () => {}).resume();
    socket.end("HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n");
  });
  await once(server.listen(0, host), "listening");
  const { port } = server.address() as AddressInfo;
  const client = platform.openHttpClient(trust);
  const [ofSocket, ofHttp] = await Promise.allSettled([
    platform.network.connect({ kind: "tls", host, port, ...trust }, 60_000)
      .then((stream) => stream.close()),
    client.post({
      url: `https://${host}:${port}/`,
      ...{ headers: {}, body: "", signal: new AbortController().signal },
    }),
  ]);
  client.close();
  server.close();
  assert.equal(ofHttp.status, ofSocket.status, "HTTPS trusts the same");
  if (ofSocket.status === "rejected") throw ofSocket.reason;
}

export async function listen(
  { network }: Platform,
  own: Certificate,
  clientCertificates: "no" | "optional" | "yes",
  authorities: string[],
) {
  const port = await freePort();
  const streams: Stream[] = [];
  const refusals: string[] = [];
  const listener = network.listen({
    ...{ kind: "tls", host, port, backlog: 0 },
    ...{ ...own, clientCertificates, authorities },
  }, {
    onStream: (stream) => streams.push(stream),
    keepAlive: () => false,
    onFailure: (error) => assert.fail(error),
    onRefused: (reason) => refusals.push(reason),
  });
  await listener.whenListening;
  const close = () => {
    for (const stream of streams) stream.close();
    return listener.close();
  };
  return { port, streams, refusals, close };
}

export function tlsSuite(test: Test, platform: Platform): void {
  trustTests(test, platform);
  limitTests(test, platform);
}

function trustTests(test: Test, platform: Platform): void {
  const isDeno = "Deno" in globalThis;

  test("a server's certificate must name the host, unless that check is off", async () => {
    const authority = await CertificateAuthority.create("authority");
    const stranger = await CertificateAuthority.create("stranger");
    const server = await authority.issue("db", [], { host: "db.example" });
    const trust = ({ certificate }: CertificateAuthority, isOn: boolean) => ({
      authorities: [certificate],
      hostNameCheck: { option: "check", isOn },
    });
    await assert.rejects(
      reach(platform, server, trust(authority, true)),
      /is for DNS:db.example, not for the host 127.0.0.1.*'check no'/,
    );
    await reach(platform, server, trust(authority, false));
    await assert.rejects(reach(platform, server, trust(stranger, false)));
  });

  test("a server is trusted through an intermediate authority that it sends along", async () => {
    const root = await CertificateAuthority.create("root");
    const middle = await CertificateAuthority.create("middle", root);
    const { certificate, key } = await middle.issue("localhost");
    const trust = { authorities: [root.certificate] };
    const chain = certificate + middle.certificate;
    await reach(platform, { certificate: chain, key }, trust);
    await assert.rejects(reach(platform, { certificate, key }, trust));
  });

  test("an authority of the same name is not the trusted one, whatever the form of its certificates", async () => {
    const authority = await CertificateAuthority.create("authority");
    const namesake = await CertificateAuthority.create("authority");
    const trust = {
      authorities: [authority.certificate],
      hostNameCheck: { option: "check", isOn: false },
    };
    const v1 = await namesake.issue("localhost", [], { isVersion1: true });
    const v3 = await namesake.issue("localhost");
    await assert.rejects(reach(platform, v1, trust));
    await assert.rejects(reach(platform, v3, trust));
  });

  test("a listener serves an X.509 v1 certificate; that of a peer is verified, or refused by name", async () => {
    const authority = await CertificateAuthority.create("authority");
    const authorities = [authority.certificate];
    const v1 = await authority.issue("localhost", [], { isVersion1: true });
    const { key } = await authority.issue("another");
    await assert.rejects(listen(platform, { ...v1, key }, "no", []), /match/);
    const server = await listen(platform, v1, "yes", authorities);
    const client = tls.connect({
      ...{ host, port: server.port, rejectUnauthorized: false },
      ...{ cert: v1.certificate, key: v1.key },
    }).on("error", () => {});
    while (server.streams.length + server.refusals.length === 0) await sleep(5);
    client.destroy();
    await server.close();
    const hostNameCheck = { option: "check", isOn: false };
    const reaching = reach(platform, v1, { authorities, hostNameCheck });
    if (isDeno) {
      await assert.rejects(reaching, /X.509 v1/);
      assert.match(server.refusals.join(), /X.509 v1/);
    } else {
      await reaching;
      assert.equal(server.streams[0].certificate?.commonName, "localhost");
    }
  });
}

function limitTests(test: Test, platform: Platform): void {
  test("beyond the limit the oldest unfinished handshakes are dropped, and a client gets in", async () => {
    const authority = await CertificateAuthority.create("authority");
    const authorities = [authority.certificate];
    const own = await authority.issue("localhost");
    platform.network.limitHandshakes(() => 4);
    for (const mode of ["no", "optional", "yes"] as const) {
      const { port, streams, refusals, close } = await listen(
        platform,
        own,
        mode,
        authorities,
      );
      const silent: Socket[] = [];
      for (let i = 0; i < 10; i++) {
        silent.push(connect(port, host).on("error", () => {}).resume());
        await once(silent[i], "connect");
      }
      const target = { kind: "tls", host, port, authorities, own } as const;
      const client = await platform.network.connect(target, 60_000);
      const open = () => silent.filter(({ closed }) => !closed);
      while (streams.length === 0 || open().length > 3) await sleep(5);
      assert.deepEqual(open(), silent.slice(7));
      assert.deepEqual(
        refusals,
        new Array(7).fill("too many unfinished TLS handshakes"),
      );
      for (const socket of silent) socket.destroy();
      client.close();
      await close();
    }
    platform.network.limitHandshakes(() => Infinity);
  });

  test("over TLS a sender waits for a side that does not read, and then all arrives", async () => {
    const authority = await CertificateAuthority.create("authority");
    const authorities = [authority.certificate];
    const own = await authority.issue("localhost");
    const { port, streams, close } = await listen(platform, own, "no", []);
    const target = { kind: "tls", host, port, authorities } as const;
    const client = await platform.network.connect(target, 60_000);
    while (streams.length === 0) await sleep(5);
    const piece = Uint8Array.from({ length: 251 * 256 }, (_, i) => i % 251);
    for (const [from, to] of [[client, streams[0]], [streams[0], client]]) {
      let sent = 0;
      let writing: Promise<unknown>;
      do {
        assert.ok(sent < 64 << 20, "the bytes pile up in memory");
        writing = from.write(piece);
        sent += piece.length;
      } while (await Promise.race([writing, sleep(200)]) !== undefined);
      const bytes = new Uint8Array(50_000);
      for (let received = 0; received < sent;) {
        const length = await to.read(bytes);
        assert.equal(bytes[length - 1], (received + length - 1) % 251);
        received += length;
      }
      assert.equal(await writing, piece.length);
    }
    client.close();
    await close();
  });
}
