import assert from "node:assert/strict";
import { repositoryRoot, startServer } from "../../_support/mod.ts";
import { temporaryDirectory } from "../../_support/temporary.ts";

Deno.test("on any other version, a server touches none of them, and says why it has no reactor", async () => {
  const main = `${await temporaryDirectory()}/main.ts`;
  Deno.writeTextFileSync(
    main,
    `Object.defineProperty(Deno, "version", { value: { ...Deno.version, deno: "9.0.0" } });
    Object.defineProperty(Deno, "internal", { get() { throw new Error("private"); } });
    const { Archive } = await import("${repositoryRoot}bundle/runtime/archive.ts");
    const { Loader } = await import("${repositoryRoot}bundle/runtime/loader.ts");
    const { BUNDLE, PROGRAM } = await import("${repositoryRoot}bundle/output.ts");
    await new Loader(new Archive(BUNDLE), PROGRAM.href).load("server").entry.main();`,
  );
  await using server = await startServer({
    binary: `${repositoryRoot}bin/aikv-server`,
    options: ["--reactor", "yes", "--io-threads", "1"],
    environment: { AIKV_MAIN: main },
  });
  using client = await server.connect();
  assert.match(await client.call("INFO", "server"), /aikv_socket_io:streams/);
  await server.waitForLog(/reactor needs Deno \S+, .* not 9\.0\.0/);
});
