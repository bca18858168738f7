import assert from "node:assert/strict";
import { repositoryRoot } from "../../_support/mod.ts";
import { renderProject } from "../../e2e/deploy/_compose.ts";
import { programTest } from "./_programs.ts";

programTest(
  ["docker-compose"],
  "Compose understands docker-compose.yml",
  async () => {
    const { success, stdout, stderr } = await new Deno.Command(
      "docker-compose",
      {
        args: ["--profile", "*", "config", "--format", "json"],
        cwd: repositoryRoot,
      },
    ).output();
    assert(success, new TextDecoder().decode(stderr));
    const { services } = JSON.parse(new TextDecoder().decode(stdout));
    const outline = (name: string) => {
      const { profiles, ports, volumes } = services[name];
      return [profiles, ports[0].published, volumes[0].source];
    };
    // These are released, with the volumes that hold their users' data.
    assert.deepEqual(["aikv", "replica", "cluster"].map(outline), [
      [undefined, "6379", "data"],
      [["replica"], "6380", "replica"],
      [["cluster"], "7000", "cluster"],
    ]);
    const ports = Object.values<{ ports?: Record<string, string>[] }>(services)
      .flatMap(({ ports }) => ports ?? []);
    // There is no password.
    assert.deepEqual(ports.filter((port) => port.host_ip !== "127.0.0.1"), []);
    assert.equal(new Set(ports.map((port) => port.published)).size, 9);
  },
);

programTest(
  ["docker-compose"],
  "AIKV_SHARDS gives the machines their number of shards",
  async () => {
    const commandWith = async (AIKV_SHARDS: string) => {
      const { services } = await renderProject([], {
        AIKV_SHARDS,
        AIKV_PASSWORD: "a",
        AIKV_CLUSTER_SECRET: "b",
      }, "deploy/docker/high-availability.yml");
      return services.one.command!;
    };
    assert.deepEqual(await commandWith("4"), [
      ...await commandWith(""),
      ...["--shards", "4"],
    ]);
  },
);
