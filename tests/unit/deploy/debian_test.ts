/** The Debian package, installed into a folder, and the systemd unit in it. */
import assert from "node:assert/strict";
import { AIKV_VERSION } from "../../../src/base/version.ts";
import { aikvBinary, repositoryRoot, startServer } from "../../_support/mod.ts";
import { checkLibrary, checkPrograms, outputOf } from "../../e2e/_installed.ts";
import { programTest } from "./_programs.ts";

async function command(program: string, ...args: string[]): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command(program, { args })
    .output();
  const decoder = new TextDecoder();
  const errorText = decoder.decode(stderr);
  assert(success, `${program} ${args.join(" ")}: ${errorText}`);
  return decoder.decode(stdout) + errorText;
}

/** Makes a package; a script that starts this repository's server is the executable. */
async function buildPackage(directory: string): Promise<string> {
  const executable = `${directory}/aikv-server`;
  await Deno.writeTextFile(
    executable,
    `#!/bin/sh\nexec '${aikvBinary()}' "$@"\n`,
  );
  await command(
    `${repositoryRoot}deploy/debian/build.sh`,
    ...[executable, directory, "all"],
  );
  return `${directory}/aikv_${AIKV_VERSION}_all.deb`;
}

async function withDirectory(
  run: (directory: string) => Promise<void>,
): Promise<void> {
  const directory = await Deno.makeTempDir();
  try {
    await run(directory);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

programTest(
  ["root", "dpkg-deb", "systemd-sysusers"],
  "the Debian package installs, serves and goes again",
  () =>
    withDirectory(async (directory) => {
      const file = await buildPackage(directory);
      const root = `${directory}/root`;
      for (
        const folder of ["etc", "var/lib/dpkg/info", "var/lib/dpkg/updates"]
      ) {
        await Deno.mkdir(`${root}/${folder}`, { recursive: true });
      }
      await Deno.writeTextFile(`${root}/var/lib/dpkg/status`, "");
      const dpkg = (...args: string[]) =>
        command(
          "dpkg",
          ...[`--root=${root}`, "--force-script-chrootless", "--force-depends"],
          ...args,
        );
      await dpkg("--install", file);

      const passwd = await Deno.readTextFile(`${root}/etc/passwd`);
      const [, uid] = /^aikv:[^:]*:(\d+):/m.exec(passwd) ?? [];
      const configuration = `${root}/etc/aikv/aikv.conf`;
      const { uid: owner, mode } = await Deno.stat(configuration);
      assert.equal(String(owner), uid);
      assert.equal(mode! & 0o777, 0o640);
      const text = await Deno.readTextFile(configuration);
      const data = `${directory}/data`;
      await Deno.mkdir(data);
      {
        await using server = await startServer({
          binary: `${root}/usr/bin/aikv-server`,
          config: text.replace("/var/lib/aikv", data),
        });
        using client = await server.connect();
        const { value } = await client.send("PING");
        assert.deepEqual(value, { kind: "simple", text: "PONG" });
      }

      const units = `${root}/usr/lib/systemd/system`;
      assert((await Deno.stat(`${units}/aikv@.service`)).isFile);
      const wanted = `${root}/etc/systemd/system/multi-user.target.wants`;
      await Deno.mkdir(wanted, { recursive: true });
      await Deno.symlink(`${units}/aikv@.service`, `${wanted}/aikv@1.service`);

      // What an administrator has written stays.
      await Deno.writeTextFile(configuration, `${text}maxmemory 1gb\n`);
      await dpkg("--install", file);
      assert.match(await Deno.readTextFile(configuration), /^maxmemory 1gb$/m);
      await dpkg("--remove", "aikv");
      assert.match(await Deno.readTextFile(configuration), /^maxmemory 1gb$/m);
      await dpkg("--purge", "aikv");
      await assert.rejects(Deno.stat(configuration), Deno.errors.NotFound);
      await assert.rejects(Deno.lstat(`${wanted}/aikv@1.service`));
    }),
);

programTest(
  ["dpkg-deb", "node"],
  "the Debian package has every program and the library, and needs nothing else",
  () =>
    withDirectory(async (directory) => {
      await outputOf(
        [`${repositoryRoot}deploy/debian/build.sh`, "", directory],
        { env: { DPKG_DEB_COMPRESSOR_TYPE: "none" } },
      );
      const [{ name }] = Deno.readDirSync(directory);
      const root = `${directory}/root`;
      await command("dpkg-deb", "--extract", `${directory}/${name}`, root);
      await checkPrograms(`${root}/usr/bin`, {
        PATH: "/usr/bin:/bin",
        AIKV_DENO: "",
        DENO_DIR: `${directory}/cache`,
      });
      await checkLibrary(directory, `${root}/usr/share/nodejs/aikv`);
    }),
);

programTest(
  ["systemd-analyze"],
  "systemd understands the units",
  () =>
    withDirectory(async (directory) => {
      for (const name of ["aikv.service", "aikv-cluster.service"]) {
        const unit = await Deno.readTextFile(
          `${repositoryRoot}deploy/systemd/${name}`,
        );
        const path = `${directory}/${name}`;
        // The program need not be installed.
        await Deno.writeTextFile(
          path,
          unit.replace(/^ExecStart=\S+/m, "ExecStart=/bin/true"),
        );
        assert.equal(await command("systemd-analyze", "verify", path), "");
      }
    }),
);
