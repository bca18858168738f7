/** New files are private, and replaced ones keep their mode. */

import assert from "node:assert/strict";
import fs from "node:fs";
import { replaceFile, Replacement } from "../../src/base/replace_file.ts";
import { DenoFiles } from "../../src/platform/deno/files.ts";
import { NodeFiles } from "../../src/platform/node/files.ts";
import { infoField, until } from "../_support/contents.ts";
import { repositoryRoot, startServer } from "../_support/server.ts";
import { temporaryDirectory } from "../_support/temporary.ts";

const BYTES = new Uint8Array([1]);
const modeOf = (path) => fs.statSync(path).mode & 0o777;

function umaskTest(name, test) {
  Deno.test(name, async () => {
    const umask = Deno.umask(0);
    try {
      await test(await temporaryDirectory());
    } finally {
      Deno.umask(umask);
    }
  });
}

for (const files of [new DenoFiles(), new NodeFiles()]) {
  const { name } = files.constructor;

  umaskTest(`${name}: only a setgid directory is shared`, (directory) => {
    for (const [mode, group] of [[0o777, 0], [0o2777, 0o070]]) {
      fs.chmodSync(directory, mode);
      files.makeDirectory(`${directory}/${mode}/inner`);
      replaceFile(files, `${directory}/${mode}.file`, BYTES);
      assert.equal(modeOf(`${directory}/${mode}`), 0o700 | group);
      assert.equal(modeOf(`${directory}/${mode}/inner`), 0o700 | group);
      assert.equal(
        modeOf(`${directory}/${mode}.file`),
        0o660 & (0o700 | group),
      );
    }
  });

  umaskTest(
    `${name}: a replacement keeps mode and owner`,
    async (directory) => {
      const path = `${directory}/file`;
      fs.writeFileSync(path, "");
      if (Deno.uid() === 0) fs.chownSync(path, 1234, 5678);
      const { uid, gid } = fs.statSync(path);
      const inBackground = () => {
        const replacement = new Replacement(files, path);
        replacement.sync([BYTES]);
        return replacement.renameInBackground();
      };
      for (const mode of [0o600, 0o640, 0o400]) {
        for (
          const replace of [() => replaceFile(files, path, BYTES), inBackground]
        ) {
          fs.chmodSync(path, mode);
          await replace();
          const now = fs.statSync(path);
          assert.deepEqual([modeOf(path), now.uid, now.gid], [mode, uid, gid]);
        }
      }
    },
  );

  umaskTest(`${name}: a replacement keeps a symbolic link`, (directory) => {
    fs.mkdirSync(`${directory}/real`);
    fs.writeFileSync(`${directory}/real/file`, "old");
    fs.symlinkSync("real/file", `${directory}/link`);
    replaceFile(files, `${directory}/link`, BYTES);
    assert(fs.lstatSync(`${directory}/link`).isSymbolicLink());
    assert.deepEqual([...fs.readFileSync(`${directory}/real/file`)], [1]);
  });
}

umaskTest(
  "no file of a server or of its backup is open to others",
  async (top) => {
    for (const name of ["memory", "node", "replica"]) {
      fs.mkdirSync(`${top}/${name}`, { mode: 0o700 });
    }
    fs.writeFileSync(`${top}/users.acl`, "", { mode: 0o600 });
    const start = (name, config) =>
      startServer({
        config:
          `repl-diskless-sync no\nenable-protected-configs yes\n${config}`,
        options: ["--dir", `${top}/${name}`],
      });
    await using memory = await start(
      "memory",
      `appendonly yes\naclfile ${top}/users.acl`,
    );
    await using node = await start(
      "node",
      `storage-engine lsm\ncluster-enabled yes\ncluster-store file:${top}/store\nlogfile ${top}/node.log`,
    );
    await using replica = await start(
      "replica",
      `replicaof 127.0.0.1 ${memory.port}`,
    );
    using first = await memory.connect();
    using second = await node.connect();
    using third = await replica.connect();
    fs.chmodSync(`${memory.directory}/redis.conf`, 0o600);
    await until(
      "the replica has synchronized",
      async () => await infoField(third, "master_link_status") === "up",
    );
    await second.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
    await until(
      "the node serves",
      () => second.call("SET", "k", "v").then(() => true, () => false),
    );
    for (const line of ["SET k v", "SAVE", "ACL SAVE", "CONFIG REWRITE"]) {
      await first.call(...line.split(" "));
    }
    for (
      const line of [
        "ACL SETUSER u",
        "LSM CHECKPOINT",
        `LSM BACKUP ${top}/copy`,
      ]
    ) await second.call(...line.split(" "));
    const { success, stderr } = await new Deno.Command(
      `${repositoryRoot}bin/aikv-backup`,
      {
        args: [
          "snapshot",
          "--from",
          `127.0.0.1:${memory.port}`,
          "--archive",
          `${top}/archive`,
        ],
      },
    ).output();
    assert(success, new TextDecoder().decode(stderr));
    await first.call("BGREWRITEAOF");
    await until(
      "the log is rewritten",
      async () => await infoField(first, "aof_rewrite_in_progress") === "0",
    );

    const names = fs.readdirSync(top, { recursive: true });
    for (const kind of [/rdb$/, /aof$/, /sst$/, /nodes.conf$/, /^archive./]) {
      assert(names.some((name) => kind.test(name)), `${kind} in ${names}`);
    }
    const isOpen = (name) =>
      (fs.statSync(`${top}/${name}`, { throwIfNoEntry: false })?.mode &
        0o077) !== 0;
    assert.deepEqual(names.filter(isOpen), []);
    assert.equal(modeOf(`${memory.directory}/redis.conf`), 0o600);
  },
);
