/** Streams. */

import { TYPE_STREAM } from "../../core/mod.ts";
import type { DataType } from "../data_type.ts";
import { STREAM_COMMANDS } from "./command_list.ts";
import { tellNewerStream } from "./newer_state.ts";
import { followStreamOptions, STREAM_OPTIONS } from "./options.ts";

export const STREAM: DataType = {
  tag: TYPE_STREAM,
  changesUncounted: true,
  name: "stream",
  nouns: ["stream", "streams"],
  encodings: "stream",
  eventClass: "stream",
  isReplicatedAsText: false,
  commands: STREAM_COMMANDS,
  groups: { stream: "Streams" },
  aclCategories: ["stream"],
  options: STREAM_OPTIONS,
  followOptions: followStreamOptions,
  emitNewerState: tellNewerStream,
};
