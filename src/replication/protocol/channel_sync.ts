/**
 * A full sync by two connections, as Valkey has it: the snapshot comes by one of its
 * own, and the changes behind it by the first at the same time.
 *
 *   second:  REPLCONF … rdb-channel 1, SYNC
 *              $ENDOFF:<offset> <id> <db> <client>          $EOF:<mark>  RDB  <mark>
 *   first:                  REPLCONF set-rdb-client-id <client>
 *                           PSYNC <id> <offset + 1>         +CONTINUE  stream
 */

import { HeldStream, type HeldStreamParts } from "./held_stream.ts";
import { LinkLost } from "./link_lost.ts";
import type {
  Introduction,
  MasterSession,
  Position,
} from "./master_session.ts";
import { Transfer } from "./transfer.ts";

const END = /^\$ENDOFF:(\d+) ([^ ]{40}) \d+ (\d+)$/;

/** A snapshot that has begun to arrive, and the stream behind it. */
export interface ChannelSync {
  readonly transfer: Transfer;
  /** The data are of it. */
  readonly position: Position;
  /** Present name of the history, if the master has told it. */
  readonly id: string | undefined;
  readonly held: HeldStream;
}

/** Asks for both; rejects with {@linkcode LinkLost} if either is not to be had. */
export async function beginChannelSync(
  main: MasterSession,
  channel: MasterSession,
  self: Introduction,
  heldStreamParts: HeldStreamParts,
): Promise<ChannelSync> {
  await channel.introduceChannel(self);
  channel.command("SYNC");
  const line = await channel.reply();
  const end = END.exec(line);
  if (end === null) {
    throw new LinkLost(`Received unexpected $ENDOFF response: ${line}`, true);
  }
  const [, offset, historyId, clientId] = end;
  const position = { id: historyId, offset: Number(offset) };
  // The master keeps the stream for the snapshot's sake until somebody reads it.
  main.command("REPLCONF", "set-rdb-client-id", clientId);
  const reply = await main.reply();
  if (reply.startsWith("-")) {
    throw new LinkLost(
      `Master does not understand REPLCONF set-rdb-client-id: ${reply}`,
      true,
    );
  }
  const answer = await main.request(position, false);
  if (answer.kind !== "continue") {
    throw new LinkLost(
      "Master did not accept a partial resync after sending its snapshot",
      true,
    );
  }
  const held = new HeldStream(main.input, heldStreamParts);
  const transfer = await Transfer.begin(channel.input);
  return { transfer, position, id: answer.id, held };
}
