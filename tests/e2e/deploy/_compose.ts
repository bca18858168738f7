/** Runs what `docker-compose config` renders, as `docker compose` would. */

import { strict as assert } from "node:assert";
import { earlierRelease } from "../../_support/earlier_release.ts";
import { repositoryRoot } from "../../_support/mod.ts";
import {
  type Container,
  type Engine,
  eventually,
  run,
  type Variables,
} from "./_engine.ts";
import { EARLIER_TAG } from "./_scenario.ts";

interface Service {
  readonly image: string;
  readonly command: readonly string[] | null;
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly user?: string;
  readonly volumes?: readonly {
    source: string;
    target: string;
    read_only?: boolean;
  }[];
  readonly configs?: readonly { source: string; target: string }[];
  readonly networks: { readonly default: { aliases?: string[] } | null };
  readonly depends_on?: Readonly<Record<string, { condition: string }>>;
  readonly healthcheck?: { readonly test: readonly string[] };
  readonly restart?: string;
}

/** A rendered Compose file. */
export interface Project {
  readonly services: Record<string, Service>;
  readonly configs: Record<string, { content: string }>;
}

export const NODES = ["node1", "node2", "node3", "node4", "node5", "node6"];

/** The `stop_grace_period` of the servers. */
const GRACE_MS = 120_000;

/** Renders `docker-compose.yml`, or another first file, and further files. */
export async function renderProject(
  files: readonly string[] = [],
  env: Variables = {},
  first = "docker-compose.yml",
): Promise<Project> {
  const options = [first, ...files].flatMap((f) => ["-f", f]);
  const { success, stdout, text } = await run(
    ["docker-compose", ...options, "config", "--format", "json"],
    { cwd: repositoryRoot, env },
  );
  assert(success, text);
  // It is printed as a Compose file, in which a dollar sign is doubled.
  return JSON.parse(stdout.replaceAll("$$", "$"));
}

/** Renders a file of the earlier release, with that release's image. */
export async function renderEarlier(
  env: Variables = {},
  file = "docker-compose.yml",
): Promise<Project> {
  const checkout = earlierRelease() ?? repositoryRoot;
  const project = await renderProject(
    [],
    env,
    `${checkout}/${file}`,
  );
  for (const [name, service] of Object.entries(project.services)) {
    if (service.image !== "aikv") continue;
    project.services[name] = { ...service, image: `aikv:${EARLIER_TAG}` };
  }
  return project;
}

export class Compose {
  project: Project;
  readonly #engine: Engine;
  readonly #containers = new Map<string, Container>();

  constructor(engine: Engine, project: Project) {
    this.#engine = engine;
    this.project = project;
  }

  container(name: string): Container {
    return this.#containers.get(name)!;
  }

  /**
   * `docker compose up --wait`: starts these services or all, with those that they depend
   * on, and waits until they are healthy or have succeeded.
   */
  async up(names = Object.keys(this.project.services)): Promise<void> {
    // Nodes are healthy only after `setup`, which comes last, and tells why if they are not.
    for (const name of (await this.start(names)).toReversed()) {
      if (this.#containers.has(name)) await this.#isUp(name);
    }
  }

  /** `docker compose up --detach`; returns the names of all services concerned. */
  async start(names: readonly string[]): Promise<string[]> {
    const started = new Set<string>();
    const visit = async (name: string): Promise<void> => {
      if (started.has(name)) return;
      const { depends_on = {} } = this.project.services[name];
      for (const [other, { condition }] of Object.entries(depends_on)) {
        if (!this.#containers.has(other)) await visit(other);
        const isAwaited = condition === "service_completed_successfully";
        if (isAwaited && this.#containers.has(other)) await this.#isUp(other);
      }
      if (!this.#containers.has(name)) this.#create(name);
      started.add(name);
    };
    for (const name of names) await visit(name);
    return [...started];
  }

  #create(name: string): void {
    const engine = this.#engine;
    const service = this.project.services[name];
    const configs = (service.configs ?? []).map(({ source, target }) => {
      const path = `${engine.volume(`config-${name}`)}/${source}`;
      Deno.writeTextFileSync(path, this.project.configs[source].content);
      return { source: path, target, isReadOnly: true };
    });
    const volumes = (service.volumes ?? []).map((volume) => ({
      source: engine.volume(volume.source),
      target: volume.target,
      isReadOnly: volume.read_only,
    }));
    const variables = Object.entries(service.environment ?? {})
      .filter((pair): pair is [string, string] => pair[1] !== null);
    this.#containers.set(
      name,
      engine.start({
        name,
        image: service.image,
        network: engine.connect(),
        user: service.user,
        args: service.command ?? [],
        variables: Object.fromEntries(variables),
        mounts: [...volumes, ...configs],
      }),
    );
    this.#publishNames();
  }

  /** Docker's DNS has the names and aliases of the containers that run, healthy or not. */
  #publishNames(): void {
    this.#engine.setNames(
      [...this.#containers].flatMap(([name, { spec }]) =>
        [name, ...this.project.services[name].networks.default?.aliases ?? []]
          .map((each) => [each, spec.network.address] as const)
      ),
    );
  }

  async #isUp(name: string): Promise<void> {
    const { healthcheck, restart } = this.project.services[name];
    if (restart === undefined) {
      const container = this.container(name);
      await eventually(`${name} ends`, () => !container.isRunning);
      assert.equal(await container.exit, 0, container.log);
      return this.#remove(name);
    }
    const [form, ...words] = healthcheck?.test ?? ["CMD", "true"];
    const test = form === "CMD" ? words : ["sh", "-c", ...words];
    await eventually(`${name} is healthy`, async () => {
      const container = this.container(name);
      if (container.isRunning) return (await container.exec(...test)).success;
      this.#containers.set(name, this.#engine.start(container.spec));
      return false;
    });
  }

  #remove(name: string): void {
    this.#engine.disconnect(this.container(name).spec.network);
    this.#containers.delete(name);
    this.#publishNames();
  }

  /** `docker compose rm --stop`. */
  async stop(name: string): Promise<void> {
    await this.container(name).stop(GRACE_MS);
    this.#remove(name);
  }

  /** `docker compose down`, which stops a service before those that it depends on. */
  async down(): Promise<void> {
    while (this.#containers.size > 0) {
      const names = [...this.#containers.keys()];
      const needed = names.flatMap((name) =>
        Object.keys(this.project.services[name].depends_on ?? {})
      );
      const free = names.filter((name) => !needed.includes(name));
      await Promise.all(free.map((name) => this.stop(name)));
    }
  }

  /** Containers vanish without a word to anybody, as when their machine loses power. */
  async lose(...names: readonly string[]): Promise<void> {
    const containers = names.map((name) => this.container(name));
    for (const name of names) this.#remove(name);
    await Promise.all(containers.map((container) => container.kill()));
    for (const { spec } of containers) this.#engine.killProcesses(spec.network);
  }
}
