/**
 * Python libraries that were written for one Redis, with their default settings, on one
 * node of a cluster. The checks are in `_python_libraries.py`.
 */

import assert from "node:assert/strict";
import { TestCluster } from "../_support/cluster.ts";
import { repositoryRoot } from "../_support/mod.ts";

const NAME = "Python libraries use one node of a cluster as one Redis";
const PACKAGES = "python3-celery, python3-rq and python3-django-redis";
const PROBE = `from importlib.util import find_spec
assert all(map(find_spec, ["celery", "rq", "django_redis"]))`;
const TIMEOUT_MS = 300_000;

const LIBRARIES = {
  use_celery: "Celery runs tasks and a chord, as broker and as result backend",
  use_rq: "RQ runs jobs that succeed, fail and depend on others",
  use_django: "django-redis sets many keys, and deletes them by a pattern",
};

/** Debian's Python, which another one on the path may hide. */
function python(args: string[], env: Record<string, string> = {}) {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  return new Deno.Command("/usr/bin/python3", { args, env, signal }).output();
}

async function isInstalled(): Promise<boolean> {
  try {
    return (await python(["-c", PROBE])).success;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return false;
    throw error;
  }
}

const ignore = Deno.env.get("CI") !== "true" && !await isInstalled();

Deno.test({
  name: ignore ? `${NAME} (ignored: needs Debian's ${PACKAGES})` : NAME,
  ignore,
  async fn(context) {
    const options = ["--cluster-forward", "yes"];
    await using cluster = await TestCluster.create(3, { options });
    const file = `${repositoryRoot}tests/e2e/_python_libraries.py`;
    const env = { AIKV_TEST_URL: `redis://127.0.0.1:${cluster.nodes[0].port}` };
    for (const [use, name] of Object.entries(LIBRARIES)) {
      await context.step(name, async () => {
        const { success, stderr } = await python([file, use], env);
        assert(success, new TextDecoder().decode(stderr));
      });
    }
  },
});
