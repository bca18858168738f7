/** `deploy/docker/etcd.sh`, in the services of `docker-compose.yml`. */

import { strict as assert } from "node:assert";
import { Compose, renderEarlier, renderProject } from "./_compose.ts";
import { eventually } from "./_engine.ts";
import { deploymentTest } from "./_scenario.ts";

const MEMBERS = ["etcd1", "etcd2", "etcd3"];
const PORTS = [2379, 2380, 2381];

deploymentTest(
  "docker-compose",
  "etcd keeps the earlier release's data, admits only the secret's certificates, and survives a lost volume",
  async (engine) => {
    const compose = new Compose(engine, await renderEarlier());
    const answers = (member: string, output: string, ...words: string[]) =>
      eventually(`${member} answers ${words}`, async () => {
        // This restarts a member whose entry point has failed.
        await compose.up([member]);
        const { stdout } = await compose.container(member)
          .exec("etcdctl", ...words);
        return stdout === output;
      });
    await compose.up(MEMBERS);
    for (const member of MEMBERS) {
      await answers(member, "OK\n", "put", "a", "1");
    }

    await compose.down();
    compose.project = await renderProject();
    await compose.up(MEMBERS);
    for (const member of MEMBERS) {
      await eventually(
        `${member} has moved to TLS`,
        async () =>
          (await compose.container(member).exec("ls", "/data/tls-peers"))
            .success,
      );
    }
    for (const member of MEMBERS) await answers(member, "a\n1\n", "get", "a");

    const other = engine.volume("other");
    await Deno.writeTextFile(`${other}/secret`, "another secret ".repeat(3));
    await engine.runToEnd({
      name: "other",
      image: "aikv",
      args: [
        ...["aikv-cluster", "certificates", "--secret-file", "secret"],
        ...["--hosts", "etcd2", "--dir", "."],
      ],
      mounts: [{ source: other, target: "/data" }],
    });
    const etcd2 = compose.container("etcd2");
    await Deno.rename(other, `${engine.volume("etcd2")}/other`);
    const portsThatAnswer = async (scheme: string, files?: string) => {
      const login = files === undefined
        ? []
        : ["--cert", `${files}/own.crt`, "--key", `${files}/own.key`];
      const results = await Promise.all(PORTS.map((port) =>
        etcd2.exec(
          ...["curl", "--silent", "--fail", "--http1.1", ...login],
          ...["--cacert", "/etc/aikv/credentials/authorities.crt"],
          `${scheme}://etcd1:${port}/version`,
        )
      ));
      return PORTS.filter((_, index) => results[index].success);
    };
    assert.deepEqual(
      await portsThatAnswer("https", "/etc/aikv/credentials"),
      [2379, 2381],
    );
    assert.deepEqual(await portsThatAnswer("https", "/data/other"), []);
    assert.deepEqual(await portsThatAnswer("https"), []);
    assert.deepEqual(await portsThatAnswer("http"), []);

    await compose.lose("etcd2");
    await Deno.remove(engine.volume("etcd2"), { recursive: true });
    await answers("etcd2", "a\n1\n", "get", "a");

    await compose.lose("etcd1");
    await answers("etcd2", "OK\n", "put", "a", "2");
  },
);
