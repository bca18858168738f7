/**
 * Clients of other nodes, for whom commands are run here. Each is a client like any
 * other, whose socket is a flow: so everything holds for it that holds for others,
 * from transactions to memory.
 */

import { defer } from "../../../base/defer.ts";
import { forwardedFrom } from "../../../framework/context.ts";
import { LOADING } from "../../../framework/errors.ts";
import type { Connection } from "../../../server/clients/connection.ts";
import type { Server } from "../../../server/server.ts";
import type { PipelineHold } from "../../transactions/node/pipeline_holds.ts";
import type { Transactions } from "../../transactions/node/transactions.ts";
import { type ClientIdentity, COMMAND_FLOWS } from "../session.ts";
import { FlowStream } from "./flow_stream.ts";
import { frameBytes } from "./frame_request.ts";
import { IdentityReader } from "./identities.ts";

/** A client of whom nothing has been said yet: it may do nothing. */
const NOBODY: ClientIdentity = ["nobody", "0", "2", "", "", "-@all"];
const NO_MEMORY = "CLUSTERDOWN Out of memory for a forwarded client";
const UNKNOWN =
  "ERR The node that serves the keys does not recognize the forwarded client";

/**
 * Takes the commands that other nodes send.
 * @param isReady whether there are all data; until then they are refused
 */
export function receiveProxyClients(
  transactions: Transactions,
  isReady: () => boolean,
): void {
  const { links, server: { access, clients, config } } = transactions;
  const { databases } = config.values;
  const reader = new IdentityReader(access.users.context, databases);
  links.accept(COMMAND_FLOWS, (flow, _words, { address, node }) => {
    const stream = new FlowStream(flow, address);
    stream.refusal = isReady() ? NO_MEMORY : LOADING;
    const onTaken = (connection: Connection): void => {
      const become = (identity: ClientIdentity): boolean =>
        reader.apply(connection.client, identity, node);
      serve(transactions, stream, connection, become);
    };
    if (!isReady()) stream.close();
    else if (clients.takeProxyClient(stream, onTaken)) {
      stream.refusal = undefined;
    }
    return stream;
  });
}

/** Runs each share as soon as it arrives, under its locks, and cuts it if need be (../share.ts). */
function serve(
  transactions: Transactions,
  stream: FlowStream,
  connection: Connection,
  become: (identity: ClientIdentity) => boolean,
): void {
  const { server, server: { clock, core } } = transactions;
  const { client, client: { port } } = connection;
  let isJoined = false;
  client.context = forwardedFrom({
    refuse: (reason) => {
      stream.refusal = reason;
      // If the command in the current frame has waited for keys, it goes on elsewhere.
      if (client.waitsUntilMs !== undefined) {
        const leftMs = Math.max(0, client.waitsUntilMs - clock.nowMs());
        stream.rest = { leftMs, command: frameBytes(core) };
      }
      port.closeAfterReply();
    },
  });
  become(NOBODY);
  // Its remaining commands could overwrite those of the client's next connection.
  stream.onAbandoned = () => port.close();
  stream.isBeyondLimit = () => client.origin?.isBeyondLimit === true;
  stream.onProgress = (byteCount) => {
    const hold = client.origin!.locks as PipelineHold | undefined;
    if (byteCount === 0) return void (hold && defer(hold.check));
    if (hold === undefined && !isJoined) return;
    // The request for the next locks may be right behind, in the same read.
    connection.resume();
    const mayCut = isJoined && !client.isClosed && !client.isClosing;
    const droppedBytes = mayCut ? connection.dropQuery() : 0;
    const isCut = mayCut && (droppedBytes > 0 || client.wait !== undefined);
    if (isCut) stream.flow.note("cut", String(droppedBytes));
    isJoined &&= !isCut;
    // After a cut, the locks stay until the other node has said what it sends again.
    if (client.origin!.locks) {
      hold!.expect(client, isCut ? Infinity : -byteCount);
    }
  };
  stream.onNote = ([kind, ...words]) => {
    if (kind === "unblock") unblock(server, connection, words[0]);
    else if (kind === "joined") isJoined = words[0] === "yes";
    else if (kind === "stop") port.closeAfterReply();
    else if (kind === "under") {
      const { hold } = transactions.participant.branches.get(words[0]) ?? {};
      hold?.enter(client, Number(words[2]), Number(words[1]));
    } else if (kind !== "as" || !become(words)) {
      stream.refusal = UNKNOWN;
      stream.close();
    }
  };
}

/** The command that is to wait no longer may have come just now, and not be run yet. */
function unblock(server: Server, { client }: Connection, how: string): void {
  const end = (): void => {
    if (client.wait?.state !== "blocked") return;
    client.wait.unblock(how === "timeout" ? how : "error");
  };
  if (client.isBlocked) end();
  else server.afterWaitingEvents(end);
}
