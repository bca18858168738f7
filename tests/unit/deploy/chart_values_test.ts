/** What the Helm chart makes of its values, and which it refuses. */
import assert from "node:assert/strict";
import released from "../../compatibility/golden/acacf855/helm_values.json" with {
  type: "json",
};
import { find, render, warnings } from "./_chart.ts";
import { programTest } from "./_programs.ts";

const cluster = (values: object = {}) => ({
  cluster: { enabled: true, ...values },
});

programTest(
  ["helm"],
  "unknown values and wrong types, which acacf855 accepted, are warnings",
  async () => {
    for (const values of [{}, released, cluster(), { global: { other: 1 } }]) {
      assert.equal(await warnings(values), "");
    }
    const user = { permissions: "+get", pasword: "a" };
    const cases: readonly [object, RegExp][] = [
      [{ replicas: 3 }, /^replicas is not a value of this chart.$/],
      [{ cluster: { enable: true, shards: 0 } }, /^cluster.enable is not/],
      [
        { cluster: { enabled: "false" } },
        /^cluster.enabled should be a boolean/,
      ],
      [{ cluster: false }, /^cluster should be a map/],
      [cluster({ shard: 1 }), /^cluster.shard is not/],
      [
        { replica: { sentinel: { enabled: true } } },
        /^replica.sentinel is not/,
      ],
      [{ replica: { enabled: true, persistence: true } }, /should be a map/],
      [{ replica: { replicas: "two" } }, /should be a count, not "two"/],
      [{ auth: { aclUsers: { user } } }, /^auth.aclUsers.user.pasword is not/],
      [{ resources: { limit: { memory: "1Gi" } } }, /^resources.limit is not/],
      [{ dataStorage: { requestedSize: "lots" } }, /should be a quantity/],
    ];
    for (const [values, message] of cases) {
      assert.match(
        await warnings(values),
        message,
      );
    }
  },
);

programTest(
  ["helm"],
  "values with which a cluster cannot run are errors",
  async () => {
    const cases: readonly [object, RegExp][] = [
      [cluster({ directPortOffset: 10000 }), /the cluster bus/],
      [cluster({ shards: 0 }), /shards/],
      [cluster({ secret: "s".repeat(31) }), /secret/],
      [cluster({ alternateSecret: "short" }), /alternateSecret/],
      [cluster({ etcd: { url: "http://etcd" } }), /url/],
      [cluster({ etcd: { url: "etcd://a", existingSecret: "b" } }), /either/],
      [cluster({ drainSeconds: 110 }), /terminationGracePeriodSeconds/],
      [{ ...cluster(), replica: { enabled: true } }, /set cluster\.replicas/],
      [{ ...cluster(), dataStorage: { enabled: false } }, /keeps its identity/],
    ];
    for (const [values, message] of cases) {
      await assert.rejects(render(values), message);
    }
  },
);

programTest(["helm"], "the values of acacf855 keep working", async () => {
  const own = {
    auth: { ...released.auth, password: "secret" },
    // It repeats a line of the chart's own.
    valkeyConfig: released.valkeyConfig,
  };
  const replica = { ...released.replica, enabled: true };
  const expected = await render({ ...own, replica: { enabled: true } });
  assert.deepEqual(await render({ ...released, ...own, replica }), expected);
  // `helm upgrade --reuse-values` leaves out the defaults that are newer.
  const newer = {
    persistence: null,
    persistentVolumeClaimRetentionPolicy: null,
  };
  assert.deepEqual(
    await render({ ...own, cluster: null, replica: { ...replica, ...newer } }),
    expected,
  );
  // Kubernetes refuses an upgrade that changes these.
  const { metadata, spec } = find(expected, "StatefulSet");
  assert.deepEqual(
    [metadata.name, spec.serviceName, spec.podManagementPolicy],
    ["shop-aikv", "shop-aikv-headless", undefined],
  );
  assert.deepEqual(spec.selector.matchLabels, {
    "app.kubernetes.io/name": "aikv",
    "app.kubernetes.io/instance": "shop",
  });
});

programTest(
  ["helm"],
  "replica.persistence sets the volumes, as in Valkey's chart",
  async () => {
    const { spec } = find(
      await render({
        dataStorage: { enabled: false },
        replica: {
          enabled: true,
          persistence: {
            size: "100Gi",
            storageClass: "fast",
            accessModes: ["ReadWriteOncePod"],
          },
          persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" },
        },
      }),
      "StatefulSet",
    );
    assert.deepEqual(spec.volumeClaimTemplates[0].spec, {
      accessModes: ["ReadWriteOncePod"],
      storageClassName: "fast",
      resources: { requests: { storage: "100Gi" } },
    });
    assert.deepEqual(spec.persistentVolumeClaimRetentionPolicy, {
      whenDeleted: "Retain",
      whenScaled: "Delete",
    });
    assert.doesNotMatch(JSON.stringify(spec.template.spec.volumes), /"data"/);
  },
);

programTest(
  ["helm"],
  "each shard has its own anti-affinity and budget, beside the user's",
  async () => {
    const mine = { topologyKey: "rack" };
    const key = "requiredDuringSchedulingIgnoredDuringExecution";
    const resources = await render({
      ...cluster({ shards: 30, replicas: 2, topologyKey: "zone" }),
      affinity: { podAntiAffinity: { [key]: [mine] } },
    });
    for (const name of ["shop-aikv-0", "shop-aikv-29"]) {
      const { selector, template, replicas } =
        find(resources, "StatefulSet", name).spec;
      assert.equal(replicas, 3);
      assert.deepEqual(template.spec.affinity.podAntiAffinity, {
        [key]: [mine, { topologyKey: "zone", labelSelector: selector }],
      });
      const budget = find(resources, "PodDisruptionBudget", name).spec;
      assert.deepEqual(budget, { maxUnavailable: 1, selector });
    }
  },
);

programTest(
  ["helm"],
  "a long name leaves room for the suffixes of a cluster",
  async () => {
    const resources = await render({
      ...cluster({ shards: 101 }),
      fullnameOverride: "x".repeat(80),
      nameOverride: "y".repeat(80),
    });
    for (const { kind, metadata: { name } } of resources) {
      assert(name!.length <= (kind === "StatefulSet" ? 52 : 63), name);
    }
    assert.doesNotMatch(JSON.stringify(resources), /name":"y[^"]{63}/);
  },
);

programTest(
  ["helm"],
  "numbers stay as they were written, and pull secrets and node ports take Kubernetes's forms",
  async () => {
    const resources = await render({
      auth: { aclUsers: { app: { permissions: "+get", password: 87654321 } } },
      image: { tag: 20270101 },
      env: { LIMIT: 10000000 },
      imagePullSecrets: ["plain", { name: "reg" }],
      service: { type: "LoadBalancer", nodePort: 30079 },
    }, ["--set", "auth.password=123456789012345678"]);
    const { data } = find(resources, "Secret");
    assert.deepEqual(
      [atob(data.default), atob(data.app)],
      ["123456789012345678", "87654321"],
    );
    const { containers: [server], imagePullSecrets } =
      find(resources, "StatefulSet").spec.template.spec;
    assert.match(server.image, /:20270101$/);
    assert.equal(
      server.env.find(({ name }) => name === "LIMIT").value,
      "10000000",
    );
    assert.deepEqual(imagePullSecrets, [{ name: "plain" }, { name: "reg" }]);
    assert.equal(
      find(resources, "Service", "shop-aikv").spec.ports[0].nodePort,
      30079,
    );
    await assert.rejects(render({ auth: { password: 1e20 } }), /in quotes/);
  },
);
