/** Renders the Helm chart. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import type { ObjectMeta } from "kubernetes-types/meta/v1.d.ts";
import { parseAllDocuments } from "yaml";

export const ROOT: string = fileURLToPath(
  new URL("../../../", import.meta.url),
);
export const CHART = `${ROOT}deploy/helm/aikv`;

/** A part of what Helm renders that the tests look into. */
export interface Resource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMeta;
  // deno-lint-ignore no-explicit-any
  readonly [key: string]: any;
}

export async function command(
  program: string,
  args: string[],
): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command(program, {
    args,
    cwd: ROOT,
    env: { NO_COLOR: "1" },
  }).output();
  const decoder = new TextDecoder();
  assert(success, decoder.decode(stderr) + decoder.decode(stdout));
  return decoder.decode(stdout);
}

/** What `helm template` prints for these values as release `shop`. */
async function template(
  values: unknown,
  options: string[],
  chart = CHART,
): Promise<string> {
  const file = await Deno.makeTempFile({ suffix: ".json" });
  try {
    await Deno.writeTextFile(file, JSON.stringify(values));
    const args = ["template", "shop", chart, "--values", file, ...options];
    return await command("helm", args);
  } finally {
    await Deno.remove(file);
  }
}

/** Renders the chart with these values as release `shop`. */
export async function render(
  values: unknown,
  options: string[] = [],
  chart = CHART,
): Promise<Resource[]> {
  return parseAllDocuments(await template(values, options, chart))
    .map((document) => document.toJS())
    .filter((resource) => resource !== null);
}

/** The chart's warnings about these values, one per line. */
export async function warnings(
  values: unknown,
  options: string[] = [],
): Promise<string> {
  return (await template(values, options)).match(/(?<=^# WARNING: ).*/gm)?.join(
    "\n",
  ) ?? "";
}

/** The resource of a kind and name; without a name, the first of the kind. */
export function find(
  resources: readonly Resource[],
  kind: string,
  name?: string,
): Resource {
  const found = resources.find((resource) =>
    resource.kind === kind &&
    (name ?? resource.metadata.name) === resource.metadata.name
  );
  assert(found, `no ${kind} ${name ?? ""}`);
  return found;
}
