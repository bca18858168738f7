/**
 * Runs what `helm template` renders, as Helm and Kubernetes would: hooks, Jobs, StatefulSets
 * with rolling updates, required anti-affinity, and the names of Services and pods. Volumes
 * are local to their machine, and names change only after a delay.
 */

import { strict as assert } from "node:assert";
import { isDeepStrictEqual } from "node:util";
import { sleep } from "../../_support/mod.ts";
import { find, type Resource } from "../../unit/deploy/_chart.ts";
import { type Engine, eventually, type Variables } from "./_engine.ts";
import { Pod, type PodWorld } from "./_pod.ts";
import { IS_LONG } from "./_scenario.ts";

export const MACHINES: readonly string[] = ["one", "two", "three"];
export const DOMAIN = "default.svc.cluster.local";

const NAMES_DELAY_MS = IS_LONG ? 3000 : 200;

function matches({ template }: Pod, labels: Variables): boolean {
  return Object.entries(labels)
    .every(([name, value]) => template.metadata!.labels![name] === value);
}

export class Kubernetes implements AsyncDisposable {
  readonly pods = new Map<string, Pod>();
  /** The machine of each pod's volume, where it has to run. */
  readonly machineOf = new Map<string, string>();
  readonly #world: PodWorld;
  /** Resources that are not the chart's. */
  readonly #others: readonly Resource[];
  #resources: readonly Resource[] = [];
  #isClosed = false;

  constructor(engine: Engine, others: readonly Resource[] = []) {
    this.#others = others;
    this.#world = {
      engine,
      kubelet: engine.connect(),
      dataOf: (kind, name) => this.#dataOf(kind, name),
      onChange: () => this.#publishNames(),
    };
  }

  #all(kind: string): Resource[] {
    return [...this.#resources, ...this.#others]
      .filter((resource) => resource.kind === kind);
  }

  #dataOf(kind: string, name: string): Variables | undefined {
    const data: Variables | undefined = this.#all(kind)
      .find(({ metadata }) => metadata.name === name)?.data;
    if (data === undefined || kind !== "Secret") return data;
    return Object.fromEntries(
      Object.entries(data).map(([key, value]) => [key, atob(value)]),
    );
  }

  #selectedBy({ spec }: Resource): Pod[] {
    return [...this.pods.values()].filter((pod) =>
      matches(pod, spec.selector) &&
      (spec.publishNotReadyAddresses || pod.isReady && !pod.isTerminating)
    );
  }

  /** A Service's name stands for its endpoints, among which the load chooses. */
  #publishNames(): void {
    const names = this.#all("Service").flatMap((service) =>
      this.#selectedBy(service).map(({ name, network }) => {
        const pod = service.spec.clusterIP === "None" ? `${name}.` : "";
        const host = `${pod}${service.metadata.name}.${DOMAIN}`;
        return [host, network.address] as const;
      })
    );
    setTimeout(() => {
      if (!this.#isClosed) this.#world.engine.setNames(names);
    }, NAMES_DELAY_MS);
  }

  /** Where clients reach a Service, once it has endpoints. */
  async addressOf(name: string): Promise<{ host: string; port: number }> {
    await sleep(NAMES_DELAY_MS);
    const service = find(this.#resources, "Service", name);
    const [pod] = this.#selectedBy(service);
    const port = pod.portOf(service.spec.ports[0].targetPort);
    return { host: `${name}.${DOMAIN}`, port };
  }

  /** `helm upgrade --install --wait --wait-for-jobs`. */
  async deploy(resources: readonly Resource[]): Promise<void> {
    const hookOf = ({ metadata }: Resource) =>
      metadata.annotations?.["helm.sh/hook"];
    for (const hook of this.#resources.length === 0 ? [] : resources) {
      if (hookOf(hook)?.includes("pre-upgrade")) await this.#runJob(hook);
    }
    const oldJobs = this.#all("Job").map(({ metadata }) => metadata.name);
    this.#resources = resources.filter((one) => hookOf(one) === undefined);
    const jobs = this.#all("Job")
      .filter(({ metadata }) => !oldJobs.includes(metadata.name));
    await Promise.all([this.settle(), ...jobs.map((job) => this.#runJob(job))]);
  }

  /** Brings all StatefulSets to their specifications, and waits until their pods are ready. */
  async settle(): Promise<void> {
    const sets = this.#all("StatefulSet");
    const wanted = sets.flatMap(podNamesOf);
    const surplus = [...this.pods.keys()].filter((n) => !wanted.includes(n));
    await Promise.all([
      ...sets.map((set) => this.#rollOut(set)),
      ...surplus.map((name) => this.delete(name)),
    ]);
  }

  async #rollOut(set: Resource): Promise<void> {
    const { minReadySeconds = 0, podManagementPolicy, template } = set.spec;
    const names = podNamesOf(set);
    for (const name of names.filter((name) => !this.pods.has(name))) {
      const pod = await this.#create(set, name);
      if (podManagementPolicy !== "Parallel") await pod.becomesReady();
    }
    for (const name of names.toReversed()) {
      if (!isDeepStrictEqual(this.pods.get(name)!.template, template)) {
        await this.delete(name);
        await (await this.#create(set, name)).becomesReady();
        await sleep(IS_LONG ? minReadySeconds * 1000 : NAMES_DELAY_MS);
      }
      await this.pods.get(name)!.becomesReady();
    }
  }

  async #create({ spec }: Resource, name: string): Promise<Pod> {
    const claims = (spec.volumeClaimTemplates ?? [])
      .map(({ metadata }: Resource) => metadata.name);
    const pod = new Pod(this.#world, name, spec.template, claims);
    this.machineOf.set(name, this.machineOf.get(name) ?? this.#schedule(pod));
    this.pods.set(name, pod);
    this.#publishNames();
    await pod.start();
    return pod;
  }

  /** The first machine that the anti-affinity allows: the worst that a scheduler may do. */
  #schedule({ name, template }: Pod): string {
    const terms = template.spec!.affinity?.podAntiAffinity
      ?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
    const taken = [...this.pods.values()].filter((other) =>
      terms.some(({ labelSelector }) =>
        matches(other, labelSelector!.matchLabels!)
      )
    ).map((other) => this.machineOf.get(other.name));
    const machine = MACHINES.find((each) => !taken.includes(each));
    assert(machine !== undefined, `${name} fits no machine`);
    return machine;
  }

  async #runJob({ metadata, spec }: Resource): Promise<void> {
    const pod = new Pod(this.#world, metadata.name!, spec.template);
    const container = await pod.start();
    await eventually(`${pod.name} ends`, () => !container.isRunning);
    assert.equal(await container.exit, 0, `${pod.name}: ${container.log}`);
    await pod.vanish();
  }

  /** `kubectl delete pod`; `settle` brings it back. */
  async delete(name: string): Promise<void> {
    await this.pods.get(name)!.terminate();
    this.pods.delete(name);
    this.#publishNames();
  }

  /** `kubectl scale --replicas=0` of the servers; the next `deploy` brings them back. */
  async stopServers(): Promise<void> {
    const labels = { "app.kubernetes.io/name": "aikv" };
    const pods = [...this.pods.values()].filter((pod) => matches(pod, labels));
    await Promise.all(pods.map(({ name }) => this.delete(name)));
  }

  /** A machine loses power; `settle` brings its pods back, with other addresses. */
  async lose(machine: string): Promise<void> {
    const pods = [...this.pods.values()]
      .filter(({ name }) => this.machineOf.get(name) === machine);
    for (const { name } of pods) this.pods.delete(name);
    await Promise.all(pods.map((pod) => pod.vanish()));
    this.#publishNames();
  }

  /** Deletes the volumes that a lost machine had. */
  async wipe(machine: string): Promise<void> {
    for (const [name, own] of this.machineOf) {
      if (own !== machine) continue;
      const volume = this.#world.engine.volume(`data-${name}`);
      await Deno.remove(volume, { recursive: true });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.pods.values()].map((pod) => pod.vanish()));
  }
}

function podNamesOf({ metadata, spec }: Resource): string[] {
  return Array.from(
    { length: spec.replicas },
    (_, index) => `${metadata.name}-${index}`,
  );
}
