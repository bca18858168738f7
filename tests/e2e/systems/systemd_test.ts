/** The Debian package under systemd, in an emulated machine. */

import { strict as assert } from "node:assert";
import { readdir, symlink, writeFile } from "node:fs/promises";
import { repositoryRoot } from "../../_support/mod.ts";
import { programTest } from "../../unit/deploy/_programs.ts";
import { outputOf } from "../_installed.ts";
import { makeDebian } from "./_debian.ts";
import { MACHINE_PROGRAMS, makeDisk, runUntil } from "./_machine.ts";

/** It runs at each boot, after the server has said that it is ready. */
const UNIT = `[Unit]
After=aikv.service
[Service]
ExecStart=/bin/sh /check.sh
StandardOutput=tty
TTYPath=/dev/ttyS0
`;
const CHECK = `first=$(redis-cli INCR n)
redis-cli CONFIG SET appendfsync always
rewrite=$(redis-cli CONFIG REWRITE)
systemctl restart aikv
echo
echo "result $first $rewrite $(redis-cli INCR n) $(systemctl show --value -p NRestarts aikv)"
`;

programTest(
  [...MACHINE_PROGRAMS, "mmdebstrap", "root", "$AIKV_TEST_KERNEL"],
  "systemd starts and restarts the packaged server, whose data survive a power cut",
  async () => {
    const root = await makeDebian("systemd-sysv", "redis-tools");
    const env = { DPKG_DEB_COMPRESSOR_TYPE: "none" };
    await outputOf([
      `${repositoryRoot}deploy/debian/build.sh`,
      "",
      `${root}/opt`,
    ], { env });
    const [name] = await readdir(`${root}/opt`);
    await outputOf(["chroot", root, "dpkg", "--install", `/opt/${name}`]);
    const units = `${root}/etc/systemd/system`;
    await writeFile(`${units}/check.service`, UNIT);
    await writeFile(`${root}/check.sh`, CHECK);
    await symlink(
      "../check.service",
      `${units}/multi-user.target.wants/check.service`,
    );
    await makeDisk(root, `${root}.disk`, "2G");
    for (const expected of ["1 OK 2 0", "3 OK 4 0"]) {
      await runUntil(
        `${root}.disk`,
        "systemd.mask=serial-getty@ttyS0.service",
        (line) => {
          const result = /^result (.*)/.exec(line)?.[1];
          if (result !== undefined) assert.equal(result, expected);
          return result !== undefined;
        },
      );
    }
  },
);
