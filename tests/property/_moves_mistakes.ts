/**
 * Mistakes that an implementation of slot moves could make, one for each rule of the
 * protocol: texts that are put in place of others in a copy of the source.
 */

import type { Mistake } from "./_shard_mistakes.ts";

const MIGRATION = "src/cluster/slot_migration/";
const MOVES = `${MIGRATION}slot_moves.ts`;
const OUTGOING = `${MIGRATION}outgoing_move.ts`;
const INCOMING = `${MIGRATION}incoming_move.ts`;
const STATE = `${MIGRATION}state.ts`;
const WORLD = "tests/property/_moves_world.ts";

export const MOVES_MISTAKES: readonly Mistake[] = [
  {
    rule: "S1",
    text:
      "a target takes an attempt of a replaced leader after one of its successor",
    edits: [
      [MOVES, "|| !isNew) return;", ") return;"],
      [MOVES, "if (attempt.epoch < leaderEpoch) return;", ""],
    ],
  },
  {
    rule: "S2",
    text: "the target says it has everything before its in-sync set has",
    edits: [[INCOMING, "offset > committedOffset", "offset < 0"]],
  },
  {
    rule: "S3",
    text: "the source goes on writing while the target reports",
    edits: [[OUTGOING, 'this.#open("reads"); // S3', ""]],
  },
  {
    rule: "S4",
    text: "the source goes on answering reads after it has asked",
    edits: [[OUTGOING, 'this.#open("nothing"); // S4', ""]],
  },
  {
    rule: "S5a",
    text: "the store does not compare the source's epoch",
    edits: [[
      WORLD,
      "action.epoch === this.leaderOf(process.shard).epoch",
      "true",
    ]],
  },
  {
    rule: "S5b",
    text: "the store does not compare the target's epoch",
    edits: [[
      WORLD,
      "action.toEpoch === this.leaderOf(action.to).epoch",
      "true",
    ]],
  },
  {
    rule: "S5c",
    text: "the store compares the owner and not the revision",
    edits: [[
      WORLD,
      "action.revision === this.table.revision &&",
      '(action.revision === this.table.revision || (action.kind === "give" && action.slots.every((slot) => this.table.owners[slot] === process.shard))) &&',
    ]],
  },
  {
    rule: "S6",
    text: "the source resumes when its request gets no answer",
    edits: [[
      OUTGOING,
      "return this.#state.table!.revision !== this.#askedRevision;",
      "return this.#state.table!.revision !== this.#askedRevision || this.#state.isPast(this.#sinceMs + this.#state.settings.retryMs);",
    ]],
  },
  {
    rule: "S7",
    text: "a new leader trusts the slot table that it had before",
    edits: [[STATE, "before !== undefined || isRead", "true"]],
  },
  {
    rule: "S7",
    text: "a new leader keeps what it has of slots that are not its shard's",
    edits: [[
      "tests/property/_moves_process.ts",
      "this.heldSlots.filter((slot) => !this.owned.has(slot)),",
      "[],",
    ]],
  },
  {
    rule: "S8",
    text: "a target answers as soon as it has everything",
    edits: [[
      INCOMING,
      "    this.#position = position;\n",
      '    this.#position = position;\n    if (position >= 0) this.#state.act({ kind: "own", slots: this.slots });\n',
    ]],
  },
  {
    rule: "S8",
    text: "a target drops what it has before it has read whose the slots are",
    edits: [[
      INCOMING,
      "if (readCount > this.#endCount) return true;",
      "return true;",
    ]],
  },
];
