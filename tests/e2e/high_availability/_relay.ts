/**
 * Lets a test reach the machines from the applications' namespace. A client of the Unix socket
 * sends `HOST PORT` as a command, gets `OK`, and is then connected to that address.
 */

import { connect, createServer } from "node:net";

const ignore = () => {};

createServer((client) => {
  client.on("error", ignore).once("data", (request) => {
    const [, , host, , port] = String(request).split("\r\n");
    const server = connect({ host, port: Number(port), noDelay: true }, () => {
      client.write("+OK\r\n");
      client.pipe(server).pipe(client);
    });
    server.on("error", ignore).on("close", () => client.end());
    // Without a reset, the kernel would still deliver an abandoned write after a partition.
    client.prependListener("end", () => {
      client.unpipe(server);
      if (server.connecting) server.destroy();
      else if (!server.destroyed) server.resetAndDestroy();
    });
  });
}).listen(Deno.args[0], () => console.log("Relaying"));
