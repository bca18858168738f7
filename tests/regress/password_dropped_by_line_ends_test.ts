/** The files that operators write mean the same, however an editor has saved them, or are refused. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { fromText } from "../../src/base/byte_string.ts";
import { Loader } from "../../src/config/mod.ts";
import { rewriteFile } from "../../src/config/rewrite.ts";
import { readPem } from "../../src/server/clients/tls_files.ts";
import { readSecrets } from "../../src/tools/common/secret_file.ts";
import { simulate, SimulatedServer } from "../_support/simulation/mod.ts";
import { get, HOOKS, newConfig } from "../unit/config/_support.ts";

const FORMS: Record<string, (text: string) => Uint8Array> = {
  "CR": (text) => Buffer.from(text.replaceAll("\n", "\r")),
  "CR and LF mixed": (text) => Buffer.from(text.replace("\n", "\r")),
  "a BOM and CRLF": (text) =>
    Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`),
  "a BOM in each joined part": (text) =>
    Buffer.from(text.replace(/^/gm, "\ufeff")),
};

const UNREADABLE: typeof FORMS = {
  "a NUL before a line": (text) => Buffer.from(`\0${text}`),
  "UTF-16LE": (text) => Buffer.from(`\ufeff${text}`, "utf16le"),
  "UTF-16BE": (text) => Buffer.from(`\ufeff${text}`, "utf16le").swap16(),
  "UTF-16 without a BOM": (text) => Buffer.from(text, "utf16le"),
};

function load(path: string | null, input?: Uint8Array) {
  const { config } = newConfig();
  new Loader(config, { ...HOOKS, readStandardInput: () => input! }).load(
    path,
    input !== undefined,
    "",
  );
  return config;
}

function directoryTest(name: string, test: (directory: string) => void) {
  Deno.test(name, () => {
    const directory = Deno.makeTempDirSync();
    try {
      test(directory);
    } finally {
      Deno.removeSync(directory, { recursive: true });
    }
  });
}

for (const [form, save] of Object.entries(FORMS)) {
  directoryTest(
    `a configuration with ${form} is read and rewritten`,
    (directory) => {
      const path = `${directory}/redis.conf`;
      const bytes = save("# Cache\nrequirepass sécret\nhz 20\n");
      Deno.writeFileSync(path, bytes);
      const configs = [
        load(path),
        load(null, bytes),
        load(null, save(`include ${path}`)),
      ];
      rewriteFile(configs[0], path);
      assert.match(
        Deno.readTextFileSync(path),
        /^# Cache\nrequirepass .*\nhz 20\n/,
      );
      for (const config of [...configs, load(path)]) {
        assert.equal(get(config, "requirepass"), fromText("sécret"));
      }
    },
  );

  Deno.test(`ACL and PEM files with ${form} are read`, () =>
    simulate(async (world) => {
      const server = new SimulatedServer(world, "server", "aclfile users.acl");
      world.servers.push(server);
      const { files } = server;
      files.put("users.acl", save("# Users\nuser app on >sécret +@all\n"));
      await server.start();
      assert.equal(
        await server.call("AUTH", "app", Buffer.from("sécret")),
        "OK",
      );
      const pem = "-----BEGIN CERTIFICATE-----\nAAAA\n";
      files.put("ca.pem", save(pem));
      assert.equal(readPem(files, "ca.pem"), pem);
    }));
}

directoryTest(
  "a comment without a line end does not hide the next file's first line",
  (directory) => {
    Deno.writeTextFileSync(`${directory}/a.conf`, "# End");
    Deno.writeTextFileSync(`${directory}/b.conf`, "requirepass secret\n# End");
    const config = load(`${directory}/*.conf`, Buffer.from("hz 20"));
    assert.deepEqual(
      [get(config, "requirepass"), get(config, "hz")],
      ["secret", "20"],
    );
  },
);

for (const [form, save] of Object.entries(UNREADABLE)) {
  Deno.test(`files with ${form} are refused with the cause`, () =>
    simulate(async (world) => {
      const cause = /NUL bytes, as UTF-16 does\. Save it as UTF-8/;
      const server = new SimulatedServer(world, "server", "aclfile users.acl");
      world.servers.push(server);
      const { files } = server;
      files.put("users.acl", new Uint8Array());
      await server.start();
      files.put("users.acl", save("user default on >secret +@all\n"));
      assert.match(
        String(await server.call("ACL", "LOAD").catch(String)),
        cause,
      );
      assert.throws(() => readPem(files, "users.acl"), cause);
      assert.throws(() => readSecrets(files, "users.acl", 1, 1), cause);

      const { config } = newConfig();
      const log: string[] = [];
      config.environment.log = (_level, text) => void log.push(text);
      const readStandardInput = () => save("requirepass secret\n");
      const loader = new Loader(config, { ...HOOKS, readStandardInput });
      assert.throws(() => loader.load(null, true, ""));
      assert.match(log.join(), cause);
    }));
}

Deno.test("bytes that are not UTF-8 stay, and NULs that hide nothing are skipped", () => {
  const config = load(
    null,
    Buffer.from("requirepass \xa3\xa0\n\0\0", "latin1"),
  );
  assert.equal(get(config, "requirepass"), "\xa3\xa0");
});
