/**
 * A Deno program that only listens, as the floor for start-up time and idle memory. It
 * answers everything with its process ID, by which the runner recognizes a server.
 */

const text = `process_id:${Deno.pid}\r\n`;
const reply = new TextEncoder().encode(`$${text.length}\r\n${text}\r\n`);
const port = Number(Deno.args[0]);

for await (using conn of Deno.listen({ hostname: "127.0.0.1", port })) {
  const buffer = new Uint8Array(1024);
  while (await conn.read(buffer) !== null) await conn.write(reply);
}

export {};
