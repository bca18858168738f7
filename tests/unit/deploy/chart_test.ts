/** The Helm chart: rendered by Helm, checked against the types of Kubernetes. */
import assert from "node:assert/strict";
import { AIKV_VERSION } from "../../../src/base/version.ts";
import { startServer } from "../../_support/mod.ts";
import { temporaryDirectory } from "../../_support/temporary.ts";
import { CHART, command, find, render, type Resource, ROOT } from "./_chart.ts";
import { programTest } from "./_programs.ts";

/** The modules of kubernetes-types that declare the kinds. */
const MODULES: Readonly<Record<string, string>> = {
  v1: "core/v1",
  "apps/v1": "apps/v1",
  "batch/v1": "batch/v1",
  "networking.k8s.io/v1": "networking/v1",
  "policy/v1": "policy/v1",
};

const EVERYTHING = {
  commonLabels: { team: "shop" },
  imagePullSecrets: ["registry"],
  service: { type: "NodePort", nodePort: 30379, appProtocol: "redis" },
  networkPolicy: { ingress: [{ from: [{ podSelector: {} }] }] },
  resources: { limits: { memory: "3Gi" } },
  dataStorage: { className: "fast", subPath: "aikv", annotations: { a: "b" } },
  auth: {
    aclUsers: {
      reader: { permissions: "~* -@all +@read", password: "secret" },
    },
  },
  replica: { enabled: true },
  tls: { enabled: true, existingSecret: "certificates" },
  podDisruptionBudget: { unhealthyPodEvictionPolicy: "AlwaysAllow" },
  env: { AIKV_V8_FLAGS: "--min-semi-space-size=32" },
  metrics: { enabled: true, serviceMonitor: { enabled: true } },
};

programTest(["helm"], "Helm finds nothing wrong with the chart", async () => {
  for (const values of ["cluster.enabled=false", "cluster.enabled=true"]) {
    await command("helm", ["lint", "--strict", CHART, "--set", values]);
  }
});

programTest(
  ["helm"],
  "what the chart makes is what Kubernetes takes",
  async () => {
    const variants = [
      {},
      EVERYTHING,
      { auth: { enabled: false }, dataStorage: { enabled: false } },
      { dataStorage: { persistentVolumeClaimName: "mine" } },
      { ...EVERYTHING, replica: {}, cluster: { enabled: true } },
      {
        auth: { enabled: false },
        networkPolicy: { egress: [{ ports: [{ port: 53 }] }] },
        cluster: { enabled: true, shards: 1, antiAffinity: "preferred" },
      },
    ];
    const resources = (await Promise.all(variants.map((one) => render(one))))
      .flat()
      // An extension, of which there are no types.
      .filter(({ kind }) => kind !== "ServiceMonitor");
    // Literals may have no fields but those of their type.
    const program = resources.map((resource, index) =>
      `import type { ${resource.kind} as T${index} } from "kubernetes-types/${
        MODULES[resource.apiVersion]
      }.d.ts";\nexport const r${index}: T${index} = ${
        JSON.stringify(resource)
      };`
    );
    const file = await Deno.makeTempFile({ suffix: ".ts" });
    try {
      await Deno.writeTextFile(file, program.join("\n"));
      await command(Deno.execPath(), [
        ...["check", "--no-lock", "--config", `${ROOT}deno.json`, file],
      ]);
    } finally {
      await Deno.remove(file);
    }
  },
);

programTest(
  ["helm"],
  "the chart has everything that can be turned on",
  async () => {
    const names = (await render(EVERYTHING))
      .map(({ kind, metadata }) => `${kind} ${metadata.name}`);
    assert.deepEqual(names.toSorted(), [
      "ConfigMap shop-aikv",
      "NetworkPolicy shop-aikv",
      "PodDisruptionBudget shop-aikv",
      "Secret shop-aikv",
      "Service shop-aikv",
      "Service shop-aikv-headless",
      "Service shop-aikv-metrics",
      "Service shop-aikv-read",
      "ServiceAccount shop-aikv",
      "ServiceMonitor shop-aikv",
      "StatefulSet shop-aikv",
    ]);
  },
);

programTest(
  ["helm"],
  "the chart installs the version that it stands beside",
  async () => {
    const { spec } = find(await render({}), "StatefulSet");
    assert.equal(
      spec.template.spec.containers[0].image,
      `aikv:${AIKV_VERSION}`,
    );
  },
);

/** What Kubernetes says about kinds of resources. */
function resourceList(groupVersion: string, kinds: readonly string[]) {
  const resources = kinds.map((kind) => ({
    name: `${kind.toLowerCase()}s`,
    kind,
    namespaced: true,
    verbs: ["get"],
  }));
  return { kind: "APIResourceList", groupVersion, resources };
}

/** The kinds outside the core group that the chart makes. */
const KINDS: Readonly<Record<string, string>> = {
  apps: "StatefulSet",
  batch: "Job",
  policy: "PodDisruptionBudget",
  "networking.k8s.io": "NetworkPolicy",
};

/** Options that make Helm render an upgrade against a Kubernetes at this address. */
function upgradeAt({ addr }: Deno.HttpServer<Deno.NetAddr>): string[] {
  return [
    "--is-upgrade",
    "--dry-run=server",
    "--disable-openapi-validation",
    "--kube-apiserver",
    `http://127.0.0.1:${addr.port}`,
  ];
}

/** A Kubernetes that has these resources of an earlier installation, and nothing else. */
function serve(...installed: Resource[]): Deno.HttpServer<Deno.NetAddr> {
  const groups = Object.keys(KINDS).map((name) => {
    const version = { groupVersion: `${name}/v1`, version: "v1" };
    return { name, versions: [version], preferredVersion: version };
  });
  const answers: Readonly<Record<string, unknown>> = {
    "/version": { major: "1", minor: "31", gitVersion: "v1.31.0" },
    "/api": { kind: "APIVersions", versions: ["v1"] },
    "/apis": {
      kind: "APIGroupList",
      apiVersion: "v1",
      groups,
    },
    "/api/v1": resourceList("v1", [
      ...["Secret", "ConfigMap", "Service", "ServiceAccount"],
    ]),
    ...Object.fromEntries([
      ...Object.entries(KINDS).map(([group, kind]) => [
        `/apis/${group}/v1`,
        resourceList(`${group}/v1`, [kind]),
      ]),
      ...installed.map((one) => [
        `/${
          one.apiVersion === "v1" ? "api" : "apis"
        }/${one.apiVersion}/namespaces/default/${one.kind.toLowerCase()}s/${one.metadata.name}`,
        one,
      ]),
    ]),
  };
  return Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    (request) => {
      const answer = answers[new URL(request.url).pathname];
      return answer === undefined
        ? Response.json({ kind: "Status", code: 404 }, { status: 404 })
        : Response.json(answer);
    },
  );
}

programTest(
  ["helm"],
  "a generated password stays when the release is upgraded",
  async () => {
    const first = find(await render({}), "Secret");
    assert.match(atob(first.data.default), /^\w{32}$/);
    assert.notDeepEqual(find(await render({}), "Secret").data, first.data);
    await using server = serve(first);
    const options = upgradeAt(server);
    const later = find(await render({}, options), "Secret");
    assert.deepEqual(later.data, first.data);
    const chosen = find(
      await render({ auth: { password: "mine" } }, options),
      "Secret",
    );
    assert.equal(atob(chosen.data.default), "mine");
  },
);

programTest(
  ["helm"],
  "a release keeps its cluster secret, and cannot turn into a cluster or out of one",
  async () => {
    const cluster = { cluster: { enabled: true } };
    const first = await render(cluster);
    const secret = find(first, "Secret", "shop-aikv-cluster");
    await using server = serve(secret, find(first, "ConfigMap", "shop-aikv"));
    const later = await render(cluster, upgradeAt(server));
    assert.deepEqual(find(later, "Secret", "shop-aikv-cluster"), secret);
    const refusal = /cluster\.enabled cannot change/;
    await assert.rejects(render({}, upgradeAt(server)), refusal);
    const installed = await render({});
    await using single = serve(...installed);
    await assert.rejects(render(cluster, upgradeAt(single)), refusal);
  },
);

programTest(
  ["helm"],
  "running pods are replaced only by pods that they accept",
  async () => {
    const [old, next] = ["o", "n"].map((letter) => letter.repeat(32));
    const secrets = (secret: string, alternateSecret = "") => ({
      cluster: { enabled: true, shards: 1, secret, alternateSecret },
    });
    const upgrade = async (installed: Resource[], values: object) => {
      await using server = serve(...installed);
      return await render(values, upgradeAt(server));
    };
    const refusal = /three upgrades/;
    const first = await render(secrets(old));
    await assert.rejects(upgrade(first, secrets(next, old)), refusal);
    const second = await upgrade(first, secrets(old, next));
    await assert.rejects(upgrade(second, secrets(next)), refusal);
    await upgrade(await upgrade(second, secrets(next, old)), secrets(next));

    const { data } = find(first, "ConfigMap", "shop-aikv");
    data["aikv.conf"] = data["aikv.conf"].replace(/cluster-certificates.*/, "");
    await assert.rejects(upgrade(first, secrets(old)), /--replicas=0/);
    find(first, "StatefulSet", "shop-aikv-0").spec.replicas = 0;
    await upgrade(first, secrets(next));
  },
);

programTest(
  ["helm"],
  "an upgrade that would change the size in replica.persistence is refused",
  async () => {
    const sized = (size: string) => ({
      replica: { enabled: true, persistence: { size } },
    });
    const installed = await render(sized("100Gi"));
    await using server = serve(...installed);
    const options = upgradeAt(server);
    assert.deepEqual(await render(sized("100Gi"), options), installed);
    await assert.rejects(
      render(sized("200Gi"), options),
      /from 100Gi to 200Gi/,
    );
  },
);

/** Does what the first container of a pod does, in a folder instead of its volumes. */
async function configurePod(
  resources: readonly Resource[],
  hostname: string,
  directory: string,
): Promise<string> {
  const { data } = find(resources, "ConfigMap");
  const secret = find(resources, "Secret");
  for (const folder of ["config", "passwords", "run/aikv", "data"]) {
    await Deno.mkdir(`${directory}/${folder}`, { recursive: true });
  }
  for (const [key, value] of Object.entries<string>(secret.data)) {
    await Deno.writeTextFile(`${directory}/passwords/${key}`, atob(value));
  }
  const local = (text: string) =>
    text.replaceAll(
      /\/(?=(?:config|passwords|run|data|proc)\b)/g,
      `${directory}/`,
    );
  await Deno.writeTextFile(
    `${directory}/config/aikv.conf`,
    local(data["aikv.conf"]),
  );
  const { success, stderr } = await new Deno.Command("sh", {
    args: ["-c", local(data["configure.sh"])],
    env: { HOSTNAME: hostname },
  }).output();
  assert(success, new TextDecoder().decode(stderr));
  return await Deno.readTextFile(`${directory}/run/aikv/aikv.conf`);
}

programTest(
  ["helm"],
  "pods start with the users and the master of the chart",
  async () => {
    const resources = await render({
      replica: { enabled: true },
      auth: {
        password: 'a "b" \\ c',
        aclUsers: { reader: { permissions: "~* +get", password: "secret" } },
      },
    });
    const directory = await Deno.makeTempDir();
    try {
      const replica = await configurePod(resources, "shop-aikv-1", directory);
      assert.match(
        replica,
        /^replicaof shop-aikv-0\.shop-aikv-headless\.default\.svc\.cluster\.local 6379$/m,
      );
      assert.match(replica, /^masterauth "a \\"b\\" \\\\ c"$/m);
      const master = await configurePod(resources, "shop-aikv-0", directory);
      assert.doesNotMatch(master, /^replicaof/m);
      await using server = await startServer({ config: master });
      using client = await server.connect();
      const text = async (...words: string[]) =>
        JSON.stringify((await client.send(...words)).value);
      assert.match(await text("GET", "a"), /NOAUTH/);
      assert.match(await text("AUTH", 'a "b" \\ c'), /OK/);
      assert.match(await text("SET", "a", "1"), /OK/);
      assert.match(await text("AUTH", "reader", "secret"), /OK/);
      assert.match(await text("SET", "a", "2"), /NOPERM/);
      assert.match(await text("CONFIG", "GET", "masterauth"), /NOPERM/);
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  },
);

programTest(
  ["helm"],
  "the metrics port uses IPv6 only in a pod that has it",
  async () => {
    const resources = await render({ metrics: { enabled: true } });
    const directory = await temporaryDirectory();
    const address = async () =>
      (await configurePod(resources, "shop-aikv-0", directory)).match(
        /(?<=^metrics-bind ).*/gm,
      )!.at(-1);
    assert.equal(await address(), "0.0.0.0");
    await Deno.mkdir(`${directory}/proc/net`, { recursive: true });
    await Deno.writeTextFile(`${directory}/proc/net/if_inet6`, "");
    assert.equal(await address(), "0.0.0.0");
    await Deno.writeTextFile(
      `${directory}/proc/net/if_inet6`,
      `${"1".padStart(32, "0")} 01 80 10 80 lo\n`,
    );
    assert.equal(await address(), "::");
  },
);

programTest(
  ["helm"],
  "the lines of valkeyConfig add to the chart's defaults, and override them",
  async () => {
    const resources = await render({
      replica: { enabled: true },
      valkeyConfig:
        "maxmemory 256mb\nmin-replicas-to-write 1\nprotected-mode yes",
    });
    const directory = await Deno.makeTempDir();
    try {
      const config = await configurePod(resources, "shop-aikv-0", directory);
      const lastLineOf = (name) =>
        config.split("\n").findLast((line) => line.startsWith(`${name} `));
      assert.deepEqual(
        ["appendonly", "maxmemory", "min-replicas-to-write", "protected-mode"]
          .map(lastLineOf),
        [
          "appendonly yes",
          "maxmemory 256mb",
          "min-replicas-to-write 1",
          "protected-mode yes",
        ],
      );
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  },
);
