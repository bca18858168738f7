/** A client could resume its TLS session after its authority had been removed. */

import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { CertificateAuthority } from "../_support/certificates.ts";
import { findFreePort, startServer } from "../_support/mod.ts";
import { redisTest } from "../_support/redis_tools.ts";
import { inDirectory } from "../unit/platform/suites/support.ts";

const root = await CertificateAuthority.create("root");
const middle = await CertificateAuthority.create("middle", root);
const own = await root.issue("localhost");
const client = await middle.issue("client");
const FILES = {
  "root": root.certificate,
  "middle": middle.certificate,
  "other": (await CertificateAuthority.create("root")).certificate,
  "server": own.certificate + own.key,
  "client": client.certificate + client.key,
};

for (const reactor of ["yes", "no"]) {
  redisTest(
    `a session is resumed only while its authority is trusted (reactor ${reactor})`,
    () =>
      inDirectory(async (directory) => {
        const path = (name) => `${directory}/${name}`;
        for (const [name, text] of Object.entries(FILES)) {
          await Deno.writeTextFile(path(name), text);
        }
        const port = findFreePort();
        await using server = await startServer({
          options: [
            ...["--reactor", reactor, "--tls-port", `${port}`],
            ...["--tls-cert-file", path("server")],
            ...["--tls-key-file", path("server")],
            ...["--tls-ca-cert-file", path("root")],
          ],
        });
        using admin = await server.connect();
        const talk = (...args) =>
          spawnSync("openssl", [
            ...["s_client", "-ign_eof", "-connect", `127.0.0.1:${port}`],
            ...["-cert", path("client"), "-cert_chain", path("middle")],
            ...args,
          ], { input: "PING\r\nQUIT\r\n", encoding: "utf8" }).output.join("");
        assert.match(talk("-tls1_2", "-cipher", "AES128-SHA"), /alert/);
        for (const version of ["-tls1_2", "-tls1_3"]) {
          await admin.call("CONFIG", "SET", "tls-ca-cert-file", path("root"));
          assert.match(talk(version, "-sess_out", path("session")), /PONG/);
          const resume = () => talk(version, "-sess_in", path("session"));
          assert.match(resume(), /^Reused,[^]*PONG/m);
          await admin.call("CONFIG", "SET", "tls-ca-cert-file", path("other"));
          assert.doesNotMatch(resume(), /PONG/);
        }
      }),
    ["openssl"],
  );
}
