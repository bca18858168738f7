/** The chart, installed and upgraded by Helm against a real API server on loopback. No pod runs. */

import { strict as assert } from "node:assert";
import { writeFile } from "node:fs/promises";
import { earlierRelease } from "../../_support/earlier_release.ts";
import { findFreePorts } from "../../_support/ports.ts";
import { temporaryDirectory } from "../../_support/temporary.ts";
import { CHART } from "../../unit/deploy/_chart.ts";
import { programTest } from "../../unit/deploy/_programs.ts";
import { outputOf } from "../_installed.ts";

const TOKEN = "token";

function begin(stack, cwd, program, args) {
  const child = new Deno.Command(program, {
    args,
    cwd,
    stdout: "null",
    stderr: "null",
  }).spawn();
  stack.defer(async () => {
    child.kill("SIGKILL");
    await child.status;
  });
}

/** Resolves to the environment in which Helm and kubectl use it. */
async function startApiServer(stack) {
  const cwd = await temporaryDirectory();
  const port = findFreePorts(3);
  const [store, peer] = [1, 2].map((offset) =>
    `http://127.0.0.1:${port + offset}`
  );
  await outputOf(["openssl", "genrsa", "-out", "key.pem"], { cwd });
  await writeFile(`${cwd}/tokens.csv`, `${TOKEN},admin,1,system:masters\n`);
  begin(stack, cwd, "etcd", [
    ...["--listen-client-urls", store, "--advertise-client-urls", store],
    ...["--listen-peer-urls", peer],
  ]);
  begin(stack, cwd, "kube-apiserver", [
    ...[
      `--etcd-servers=${store}`,
      "--cert-dir=.",
      "--token-auth-file=tokens.csv",
    ],
    ...[
      "--bind-address=127.0.0.1",
      "--advertise-address=127.0.0.1",
      `--secure-port=${port}`,
    ],
    ...[
      "--service-account-key-file=key.pem",
      "--service-account-signing-key-file=key.pem",
    ],
    ...[
      "--service-account-issuer=https://localhost",
      "--endpoint-reconciler-type=none",
    ],
    "--service-cluster-ip-range=10.0.0.0/24",
  ]);
  const cluster = {
    server: `https://127.0.0.1:${port}`,
    "insecure-skip-tls-verify": true,
  };
  await writeFile(
    `${cwd}/config`,
    JSON.stringify({
      ...{ apiVersion: "v1", kind: "Config", "current-context": "a" },
      clusters: [{ name: "a", cluster }],
      users: [{ name: "a", user: { token: TOKEN } }],
      contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
    }),
  );
  const env = { KUBECONFIG: `${cwd}/config`, HOME: cwd };
  for (let tries = 0;; tries++) {
    try {
      await outputOf(["kubectl", "get", "namespace", "default"], { env });
      return env;
    } catch (error) {
      if (tries === 200) throw error;
      await new Promise((resolve) => setTimeout(resolve, 500));
    }
  }
}

programTest(
  ["helm", "etcd", "kube-apiserver", "kubectl", "openssl"],
  "Kubernetes accepts the chart and its upgrades",
  async () => {
    await using stack = new AsyncDisposableStack();
    const env = await startApiServer(stack);
    const helm = (name, ...values) =>
      outputOf([
        ...["helm", "upgrade", "--install", name, CHART, "--no-hooks"],
        ...values.flatMap((value) => ["--set", value]),
      ], { env });
    const get = async (kind, name) =>
      JSON.parse(
        await outputOf(["kubectl", "get", kind, name, "-o", "json"], { env }),
      );

    const values = [
      ...["auth.password=12345678", "imagePullSecrets[0].name=reg"],
      ...["service.type=LoadBalancer", "service.nodePort=30079"],
      "dataStorage.requestedSize=1024Mi",
    ];
    await helm("one", ...values);
    await helm("one", ...values, "replica.enabled=true");
    assert.equal(
      atob((await get("secret", "one-aikv")).data.default),
      "12345678",
    );
    assert.equal(
      (await get("service", "one-aikv")).spec.ports[0].nodePort,
      30079,
    );
    const { spec } = (await get("statefulset", "one-aikv")).spec.template;
    assert.deepEqual(spec.imagePullSecrets, [{ name: "reg" }]);

    const larger = () =>
      helm("one", ...values, "dataStorage.requestedSize=2Gi");
    await assert.rejects(larger(), /--cascade=orphan/);
    // Without a controller, nobody would remove the finalizer that keeps the pods.
    await outputOf(["kubectl", "delete", "statefulset", "one-aikv"], { env });
    await larger();

    const earlier = earlierRelease();
    if (earlier !== undefined) {
      const upgrade = (chart, ...options) =>
        outputOf([
          ...["helm", "upgrade", "--install", "old", chart, "--no-hooks"],
          ...options,
        ], { env });
      await upgrade(
        `${earlier}/deploy/helm/aikv`,
        "--set=cluster.enabled=true",
      );
      const refusal = await upgrade(CHART, "--reuse-values").catch(String);
      await outputOf(["sh", "-c", /kubectl scale .*/.exec(refusal)[0]], {
        env,
      });
      const sizes = () =>
        Promise.all(
          ["old-aikv-2", "old-aikv-etcd"].map(async (name) =>
            (await get("statefulset", name)).spec.replicas
          ),
        );
      assert.deepEqual(await sizes(), [0, 3]);
      await upgrade(CHART, "--reuse-values", "--force-conflicts");
      assert.deepEqual(await sizes(), [2, 3]);
    }

    await helm("many", "cluster.enabled=true");
    const secret = await get("secret", "many-aikv");
    await helm("many", "cluster.enabled=true", "cluster.shards=4");
    assert.deepEqual((await get("secret", "many-aikv")).data, secret.data);
    for (
      const size of ["dataStorage.requestedSize", "cluster.etcd.storage.size"]
    ) {
      await assert.rejects(
        helm("many", "cluster.enabled=true", `${size}=99Gi`),
        /--cascade=orphan/,
      );
    }
  },
);
