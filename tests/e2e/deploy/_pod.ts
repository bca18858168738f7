/** A pod of a rendered template, started, probed and stopped as a kubelet would. */

import { strict as assert } from "node:assert";
import type {
  Container as ContainerTemplate,
  EnvVar,
  PodTemplateSpec,
  Probe,
} from "kubernetes-types/core/v1.d.ts";
import { sleep } from "../../_support/mod.ts";
import type { NetworkMachine } from "../../_support/namespaces.ts";
import {
  type Container,
  type ContainerSpec,
  type Engine,
  eventually,
  type Mount,
  run,
  type Variables,
} from "./_engine.ts";

/** What a pod needs of the rest of Kubernetes. */
export interface PodWorld {
  readonly engine: Engine;
  /** A namespace from which HTTP probes come. */
  readonly kubelet: NetworkMachine;
  /** The decoded contents of a ConfigMap or Secret. */
  dataOf(kind: string, name: string): Variables | undefined;
  /** Its address or readiness has changed. */
  onChange(): void;
}

const HTTP_GET =
  `exec 3<>"/dev/tcp/$0/$1" && printf 'GET %s HTTP/1.0\r\nHost: %s\r\n\r\n' "$2" "$3:$1" >&3 &&
  read -r _ status _ <&3 && [ "$status" = 200 ]`;
const TICK_MS = 250;

/** It has one container besides its init containers. */
export class Pod {
  readonly name: string;
  readonly template: PodTemplateSpec;
  readonly network: NetworkMachine;
  isReady = false;
  isTerminating = false;
  /** Times that the container ended or failed its liveness probe. */
  restartCount = 0;
  container: Container | undefined = undefined;
  readonly #world: PodWorld;
  readonly #volumes = new Map<string, string>();
  #watching: Promise<void> | undefined = undefined;

  /** @param claims names of the volumes that outlive it */
  constructor(
    world: PodWorld,
    name: string,
    template: PodTemplateSpec,
    claims: readonly string[] = [],
  ) {
    const { engine } = this.#world = world;
    this.name = name;
    this.template = template;
    this.network = engine.connect();
    for (const claim of claims) {
      this.#volumes.set(claim, engine.volume(`${claim}-${name}`));
    }
    for (const volume of template.spec!.volumes ?? []) {
      const path = engine.volume(`${this.network.index}-${volume.name}`);
      const files = volume.configMap
        ? world.dataOf("ConfigMap", volume.configMap.name!)
        : volume.secret
        ? world.dataOf("Secret", volume.secret.secretName!)
        : {};
      assert(files, `${name} lacks the source of its volume ${volume.name}`);
      for (const [file, text] of Object.entries(files)) {
        Deno.writeTextFileSync(`${path}/${file}`, text);
      }
      this.#volumes.set(volume.name, path);
    }
  }

  get #main(): ContainerTemplate {
    return this.template.spec!.containers[0];
  }

  /** The number of a port that may be given by its name. */
  portOf(port: string | number): number {
    if (typeof port === "number") return port;
    return this.#main.ports!.find(({ name }) => name === port)!.containerPort;
  }

  #valueOf({ name, value, valueFrom = {} }: EnvVar): string | undefined {
    const { configMapKeyRef, fieldRef, secretKeyRef } = valueFrom;
    const fields: Variables = {
      "metadata.name": this.name,
      "status.podIP": this.network.address,
    };
    if (fieldRef) return fields[fieldRef.fieldPath];
    const source = secretKeyRef ?? configMapKeyRef;
    if (source === undefined) return value;
    const kind = secretKeyRef ? "Secret" : "ConfigMap";
    const found = this.#world.dataOf(kind, source.name!)?.[source.key];
    assert(found !== undefined || source.optional, `${name} has no source`);
    return found;
  }

  #specOf(container: ContainerTemplate): ContainerSpec {
    const variables: Record<string, string> = {};
    for (const variable of container.env ?? []) {
      const value = this.#valueOf(variable);
      if (value !== undefined) variables[variable.name] = value;
    }
    const expand = (word: string) =>
      word.replaceAll(
        /\$\$|\$\(([^)]*)\)/g,
        (all, name) => all === "$$" ? "$" : variables[name] ?? all,
      );
    const { runAsUser, runAsGroup } = this.template.spec!.securityContext!;
    return {
      name: this.name,
      image: container.image!,
      network: this.network,
      entrypoint: container.command?.map(expand),
      args: container.args?.map(expand),
      variables,
      user: `${runAsUser}:${runAsGroup}`,
      isReadOnly: container.securityContext?.readOnlyRootFilesystem,
      mounts: (container.volumeMounts ?? []).map((mount): Mount => ({
        source: this.#volumes.get(mount.name)!,
        target: mount.mountPath,
        isReadOnly: mount.readOnly,
      })),
    };
  }

  /** Runs the init containers and starts the main one. */
  async start(): Promise<Container> {
    const { engine } = this.#world;
    for (const template of this.template.spec!.initContainers ?? []) {
      const container = engine.start(this.#specOf(template));
      assert.equal(await container.exit, 0, container.log);
    }
    this.container = engine.start(this.#specOf(this.#main));
    if (this.template.spec!.restartPolicy !== "Never") {
      this.#watching = this.#watch();
    }
    return this.container;
  }

  /** Whether a probe passes now; one that the container lacks does. */
  async passes(
    name: "startupProbe" | "livenessProbe" | "readinessProbe",
  ): Promise<boolean> {
    const probe: Probe | undefined = this.#main[name];
    if (probe === undefined) return true;
    const limit = ["timeout", `${probe.timeoutSeconds ?? 1}`];
    if (probe.exec) {
      return (await this.container!.exec(...limit, ...probe.exec.command!))
        .success;
    }
    const { path, port } = probe.httpGet!;
    const { address } = this.network;
    const host = address.includes(":") ? `[${address}]` : address;
    const target = [address, `${this.portOf(port)}`, path!, host];
    const { command } = this.#world.kubelet;
    return (await run([
      ...command,
      ...limit,
      "bash",
      "-c",
      HTTP_GET,
      ...target,
    ]))
      .success;
  }

  /** Probes at the rendered periods, but every second while the pod is not ready. */
  async #watch(): Promise<void> {
    let hasStarted = false;
    const failures = { livenessProbe: 0, readinessProbe: 0 };
    const dueMs = { livenessProbe: 0, readinessProbe: 0 };
    while (!this.isTerminating) {
      await sleep(TICK_MS);
      if (this.isTerminating) return;
      if (!this.container!.isRunning) {
        this.restartCount++;
        this.#setReady(hasStarted = false);
        this.container = this.#world.engine.start(this.container!.spec);
      }
      hasStarted ||= await this.passes("startupProbe");
      if (!hasStarted) await sleep(1000);
      for (const name of ["livenessProbe", "readinessProbe"] as const) {
        if (!hasStarted || performance.now() < dueMs[name]) continue;
        const { failureThreshold = 3, periodSeconds = 10 } = this.#main[name] ??
          {};
        failures[name] = await this.passes(name) ? 0 : failures[name] + 1;
        const hasFailed = failures[name] >= failureThreshold;
        if (name === "livenessProbe") {
          if (hasFailed) await this.container!.kill();
        } else if (hasFailed || failures[name] === 0) {
          this.#setReady(!hasFailed);
        }
        const isEager = name === "readinessProbe" && !this.isReady;
        dueMs[name] = performance.now() + (isEager ? 1 : periodSeconds) * 1000;
      }
    }
  }

  #setReady(isReady: boolean): void {
    if (isReady === this.isReady) return;
    this.isReady = isReady;
    this.#world.onChange();
  }

  becomesReady(): Promise<void> {
    return eventually(`${this.name} is ready`, () => this.isReady);
  }

  /** Leaves the Services, runs the preStop hook, and stops the container. */
  async terminate(): Promise<void> {
    this.isTerminating = true;
    this.#world.onChange();
    const hook = this.#main.lifecycle?.preStop?.exec?.command;
    if (hook !== undefined) {
      const { success, text } = await this.container!.exec(...hook);
      assert(success, `the preStop hook of ${this.name} failed: ${text}`);
    }
    const { terminationGracePeriodSeconds = 30 } = this.template.spec!;
    await this.container!.stop(terminationGracePeriodSeconds * 1000);
    await this.vanish();
  }

  /** Ends without a word to anybody, as when its machine loses power. */
  async vanish(): Promise<void> {
    this.isTerminating = true;
    this.#world.engine.disconnect(this.network);
    await this.container?.kill();
    await this.#watching;
  }
}
