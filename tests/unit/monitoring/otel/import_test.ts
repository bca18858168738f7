import { strict as assert } from "node:assert";
import { fileURLToPath } from "node:url";

const SRC = fileURLToPath(new URL("../../../../src/", import.meta.url));

function* sourcesBelow(folder: string): Generator<string> {
  for (const { name, isDirectory } of Deno.readDirSync(folder)) {
    if (isDirectory) yield* sourcesBelow(`${folder}${name}/`);
    else yield `${folder}${name}`;
  }
}

Deno.test("nothing of OpenTelemetry is loaded before somebody wants it", () => {
  const found = [...sourcesBelow(SRC)]
    .filter((path) => !path.startsWith(`${SRC}admin/otel/`))
    .flatMap((path) =>
      [
        ...Deno.readTextFileSync(path).matchAll(
          /(?:from|import) "[^"]*(?:telemetry|\/otel\/)[^"]*"|import\(\s*"[^"]*(?:telemetry|\/otel\/)[^"]*"/g,
        ),
      ].map(([text]) => `${path.slice(SRC.length)}: ${text}`)
    );
  assert.deepEqual(found, ['bin/serve.ts: import("../admin/otel/mod.ts"']);
});
