/**
 * Two Socket.IO servers with the Redis adapter. One broadcasts to a room, and a message
 * counts when a client of the other has received it.
 */

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { createAdapter } from "@socket.io/redis-adapter";
import { Redis } from "ioredis";
import { Server } from "socket.io";
import { io } from "socket.io-client";
import { complete, fail, runAtRate, SERVER } from "./_protocol.ts";

const ROOM = "room";
const TEXT = "x".repeat(100);

async function startNode(): Promise<[Server, port: number]> {
  const [publisher, subscriber] = [new Redis(SERVER), new Redis(SERVER)];
  for (const redis of [publisher, subscriber]) redis.on("error", fail);
  const http = createServer().listen(0, SERVER.host);
  await once(http, "listening");
  const adapter = createAdapter(publisher, subscriber);
  const node = new Server(http, { adapter });
  node.on("connection", (socket) => socket.join(ROOM));
  // The reply follows those to the adapter's subscriptions.
  await subscriber.ping();
  return [node, (http.address() as AddressInfo).port];
}

const [sender] = await startNode();
const [, port] = await startNode();
const client = io(`http://${SERVER.host}:${port}`, {
  transports: ["websocket"],
});
let expected = 0;
client.on("connect_error", fail);
client.on("message", (index: number, text: string) => {
  if (index !== expected++ || text !== TEXT) fail("a message was lost");
  complete();
});
await new Promise<void>((resolve) => client.once("connect", resolve));
await runAtRate((index) => sender.to(ROOM).emit("message", index, TEXT));
