/**
 * The benchmarks import what the build generates. They are reached through a generated file,
 * so that `deno bench` in a fresh clone gives advice instead of hundreds of type errors.
 */

export async function loadBenchmarks(
  name: "json" | "kernels" | "scripts",
): Promise<void> {
  // @ts-ignore: bundle/build.ts writes it
  const index = await import("../../dist/benchmarks.ts").catch(() => {
    console.error('AiKv is not built. Run "deno task build" first.');
    Deno.exit(1);
  });
  await index[name]();
}
