import assert from "node:assert/strict";
import { createPrivateKey, X509Certificate } from "node:crypto";
import { DenoFiles } from "../../../../src/platform/deno/files.ts";
import { writeCertificates } from "../../../../src/tools/machine/certificates.ts";
import { credentialsOf } from "../../../../src/tools/machine/credentials.ts";

const [FIRST, SECOND] = ["s", "t"].map((letter) => letter.repeat(32));

/** Runs the command, and returns the texts and modes of its files by their names. */
function written(secrets: string, hosts: string) {
  const root = Deno.makeTempDirSync();
  try {
    const directory = `${root}/new/tls`;
    Deno.writeTextFileSync(`${root}/secret`, secrets);
    writeCertificates(new DenoFiles(), [
      ...["--secret-file", `${root}/secret`, "--dir", directory],
      ...["--hosts", hosts],
    ]);
    return Object.fromEntries(
      [...Deno.readDirSync(directory)].map(({ name }) => [name, {
        text: Deno.readTextFileSync(`${directory}/${name}`),
        mode: Deno.statSync(`${directory}/${name}`).mode! & 0o777,
      }]),
    );
  } finally {
    Deno.removeSync(root, { recursive: true });
  }
}

Deno.test("certificates issues for all hosts from the first secret, and trusts both", () => {
  const files = written(`${FIRST}\n${SECOND}\n`, "one,*.pods.test,10.0.0.1");
  const own = new X509Certificate(files["own.crt"].text);
  assert.equal(
    own.subjectAltName,
    "DNS:one, DNS:*.pods.test, IP Address:10.0.0.1",
  );
  assert(own.checkPrivateKey(createPrivateKey(files["own.key"].text)));
  assert.equal(files["own.key"].mode, 0o600);
  const authorities = files["authorities.crt"].text.split(/(?=-----BEGIN)/)
    .map((text) => new X509Certificate(text));
  assert.deepEqual(
    authorities.map(({ subject }) => subject),
    credentialsOf([FIRST, SECOND], "any").authorities
      .map((text) => new X509Certificate(text).subject),
  );
  assert.deepEqual(
    authorities.map(({ publicKey }) => own.verify(publicKey)),
    [true, false],
  );
});

Deno.test("certificates refuses a short secret, and what is not a host", () => {
  assert.throws(() => written("a password", "one"), /of 32 to 1024/);
  for (const hosts of ["one:2379", "one,", "https://one"]) {
    assert.throws(() => written(FIRST, hosts), /--hosts takes host names/);
  }
});
