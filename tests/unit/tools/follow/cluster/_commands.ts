/** Commands as they come from a master's stream. */

import {
  CommandSplitter,
  type StreamCommand,
} from "../../../../../src/tools/follow/cluster/source/stream_command.ts";
import { encodeCommand } from "../../../../_support/mod.ts";

/** Of words with blanks between them. */
export function commandOf(text: string): StreamCommand {
  const splitter = new CommandSplitter();
  splitter.feed(encodeCommand(text.split(" ")));
  return splitter.next()!;
}
