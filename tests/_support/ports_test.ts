import assert from "node:assert/strict";
import { findFreePort, findFreePorts } from "./ports.ts";

Deno.test("another process is given none of this one's ports", async () => {
  const own = Array.from({ length: 100 }, findFreePort);
  const program = `import { findFreePort } from "${
    import.meta.resolve("./ports.ts")
  }";
    // With the same process id it tries the same block first.
    Object.defineProperty(Deno, "pid", { value: ${Deno.pid} });
    console.log(JSON.stringify(Array.from({ length: 100 }, findFreePort)));`;
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["eval", program],
    stderr: "inherit",
  }).output();
  const others = JSON.parse(new TextDecoder().decode(stdout));
  assert.equal(others.length, 100);
  assert.deepEqual(others.filter((port) => own.includes(port)), []);
});

Deno.test("a port is skipped while it or its bus port is in use", () => {
  const taken = findFreePorts(2);
  using _server = Deno.listen({ hostname: "127.0.0.1", port: taken });
  using _bus = Deno.listen({ hostname: "127.0.0.1", port: taken + 10_001 });
  const given = Array.from({ length: 200 }, findFreePort);
  assert(!given.includes(taken) && !given.includes(taken + 1));
  assert.throws(() => findFreePorts(1000), /no 1000 free ports/);
});
