/**
 * Clients of other nodes, for whom commands are run here. Each is a client like any
 * other, whose socket is a flow: so everything holds for it that holds for others,
 * from transactions to memory.
 */

import { LOADING } from "../../../framework/errors.ts";
import {
  type ClientIdentity,
  COMMAND_FLOWS,
  type WaitRest,
} from "../session.ts";
import type { Flow, FlowEvents } from "../../bus/flow.ts";
import type { Links } from "../../bus/links.ts";
import type { Client } from "../../../framework/client.ts";
import { FlowStream } from "./flow_stream.ts";
import { frameBytes } from "./frame_request.ts";
import { authorIdOf, IdentityReader } from "./identities.ts";
import { forwardedFrom } from "../../../framework/context.ts";
import type { Server } from "../../../server/server.ts";
import type { PipelineHold } from "../../transactions/node/pipeline_holds.ts";
import { ShareRunner } from "./share_runner.ts";

/** A client of whom nothing has been said yet: it may do nothing. */
const NOBODY: ClientIdentity = ["nobody", "0", "2", "", "", "-@all"];

/**
 * Takes the commands that other nodes send.
 * @param isReady whether there are all data; until then they are refused
 */
export function receiveProxyClients(
  server: Server,
  links: Links,
  isReady: () => boolean,
  holdOf: (id: string) => PipelineHold | undefined,
): void {
  const reader = new IdentityReader(
    server.access.users.context,
    server.config.values.databases,
  );
  links.accept(
    COMMAND_FLOWS,
    (flow, _words, { address, node }) =>
      isReady()
        ? accept(server, reader, holdOf, flow, address, node)
        : refuse(flow, address, LOADING),
  );
}

function refuse(flow: Flow, address: string, reason: string): FlowEvents {
  const stream = new FlowStream(flow, address);
  stream.refusal = reason;
  stream.close();
  return stream;
}

function accept(
  server: Server,
  reader: IdentityReader,
  holdOf: (id: string) => PipelineHold | undefined,
  flow: Flow,
  address: string,
  node: string,
): FlowEvents {
  const stream = new FlowStream(flow, address);
  // In case that it does not come into being.
  stream.refusal = "CLUSTERDOWN Out of memory for a forwarded client";
  const isTaken = server.clients.takeProxyClient(stream, (connection) => {
    const { client } = connection;
    const shares = new ShareRunner(connection, flow);
    reader.apply(client, NOBODY);
    client.context = forwardedFrom({
      refuse: (reason) => {
        stream.refusal = reason;
        stream.rest = restOf(server, client);
        client.port.closeAfterReply();
      },
    });
    // Its remaining commands could overwrite those of the client's next connection.
    stream.onAbandoned = () => client.port.close();
    stream.isBeyondLimit = () => client.origin?.isBeyondLimit === true;
    stream.onProgress = (byteCount) => shares.onProgress(byteCount);
    stream.onNote = ([kind, ...words]) => {
      if (kind === "unblock") unblock(server, client, words[0]);
      else if (kind === "joined") shares.isJoined = words[0] === "yes";
      else if (kind === "stop") client.port.closeAfterReply();
      else if (kind === "under") {
        const [id, count, byteCount] = words;
        shares.runUnder(holdOf(id), Number(count), Number(byteCount));
      } else if (kind !== "as" || !reader.apply(client, words)) {
        stream.refusal =
          "ERR The node that serves the keys does not recognize the forwarded client";
        stream.close();
      } else {
        const id = authorIdOf(words);
        client.origin!.author = id === undefined ? undefined : { node, id };
      }
    };
  });
  if (isTaken) stream.refusal = undefined;
  return stream;
}

/** How the command in the current frame goes on elsewhere, if it has waited for keys. */
function restOf(
  { clock, core }: Server,
  { waitsUntilMs }: Client,
): WaitRest | undefined {
  if (waitsUntilMs === undefined) return undefined;
  const leftMs = Math.max(0, waitsUntilMs - clock.nowMs());
  return {
    leftMs: leftMs === Infinity ? undefined : leftMs,
    command: frameBytes(core),
  };
}

/** The command that is to wait no longer may have come just now, and not be run yet. */
function unblock(
  { afterWaitingEvents }: Server,
  client: Client,
  how: string,
): void {
  const end = (): void => {
    const { wait } = client;
    if (wait?.state !== "blocked") return;
    wait.unblock(how === "timeout" ? "timeout" : "error");
  };
  if (client.isBlocked) end();
  else afterWaitingEvents(end);
}
