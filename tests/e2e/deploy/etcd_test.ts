/** The entry point of the etcd image, in the services of `docker-compose.yml`. */

import { Compose, renderProject } from "./_compose.ts";
import { eventually } from "./_engine.ts";
import { deploymentTest } from "./_scenario.ts";

const MEMBERS = ["etcd1", "etcd2", "etcd3"];

deploymentTest(
  "docker-compose",
  "an etcd member that has lost its volume rejoins, and counts for the quorum",
  async (engine) => {
    const compose = new Compose(engine, await renderProject());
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

    await compose.lose("etcd2");
    await Deno.remove(engine.volume("etcd2"), { recursive: true });
    await answers("etcd2", "a\n1\n", "get", "a");

    await compose.lose("etcd1");
    await answers("etcd2", "OK\n", "put", "a", "2");
  },
);
