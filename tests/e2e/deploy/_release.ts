/** A release of the chart with a cluster, as the tests of it deploy and check it. */

import { strict as assert } from "node:assert";
import { earlierRelease } from "../../_support/earlier_release.ts";
import { render, type Resource } from "../../unit/deploy/_chart.ts";
import type { Kubernetes } from "./_kubernetes.ts";
import { assertShape, EARLIER_TAG, IS_LONG, PATIENCE } from "./_scenario.ts";

export const PASSWORD = 'a "b" \\ c';
export const SECRET = 'thirty-two "characters" \\ or even more';

/** Values of the chart. */
export interface Values {
  readonly cluster:
    & { shards: number; replicas: number }
    & Record<string, unknown>;
  readonly image?: { readonly tag: string };
  readonly [name: string]: unknown;
}

/** Values for the chart and the image of the earlier release. */
export function earlier(values: Values): Values {
  const cluster = { ...values.cluster, job: { imageTag: EARLIER_TAG } };
  return { ...values, image: { tag: EARLIER_TAG }, cluster };
}

/** Values that make an upgrade replace every pod, as a new image does. */
export function rebuilt(values: Values): Values {
  return { ...values, image: { tag: "rebuilt" } };
}

let revision = 0;

/** Renders the next revision. `helm template` cannot look up generated secrets, so they are set. */
export function renderCluster(values: Values): Promise<Resource[]> {
  const checkout = values.image?.tag === EARLIER_TAG && earlierRelease();
  return render(
    {
      image: { tag: "current" },
      auth: { password: PASSWORD },
      valkeyConfig: `appendonly yes\n${PATIENCE}`,
      // It stands in for the revision, which is always 1 in `helm template`.
      workloadAnnotations: { revision: `${++revision}` },
      ...values,
      cluster: {
        enabled: true,
        secret: SECRET,
        job: { imageTag: "current" },
        ...IS_LONG ? {} : { drainSeconds: 2 },
        ...values.cluster,
      },
    },
    [],
    checkout ? `${checkout}/deploy/helm/aikv` : undefined,
  );
}

/** Deploys the values, and checks the shape of the cluster and that no server has crashed. */
export async function deploy(
  kubernetes: Kubernetes,
  values: Values,
  cli?: readonly string[],
): Promise<void> {
  await kubernetes.deploy(await renderCluster(values));
  const { shards, replicas } = values.cluster;
  const { container } = kubernetes.pods.get("shop-aikv-0-0")!;
  await assertShape(container!, shards, replicas, cli);
  for (const { name, restartCount } of kubernetes.pods.values()) {
    if (!name.includes("etcd")) assert.equal(restartCount, 0, name);
  }
}
