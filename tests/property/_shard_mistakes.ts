/**
 * Mistakes that an implementation of a shard could make, one for each rule of the
 * protocol: texts that are put in place of others in a copy of the source.
 */

export interface Mistake {
  readonly rule: string;
  readonly text: string;
  /** File, text in it, and the text that takes its place. */
  readonly edits: readonly (readonly [string, string, string])[];
}

const SHARD = "src/cluster/election/";
const MEMBER = `${SHARD}member.ts`;
const REPLICA = `${SHARD}replica_role.ts`;
const FOLLOWING = `${SHARD}following.ts`;
const LEADERSHIP = `${SHARD}leadership.ts`;
const CHANGES = `${SHARD}record_changes.ts`;
const HELD_COPY = `${SHARD}held_copy.ts`;
const EPOCHS = `${SHARD}epochs.ts`;
const RECORD_CHECK = `${SHARD}record_check.ts`;
const PRE_VOTE = `${SHARD}pre_vote.ts`;
const CANDIDACY = `${SHARD}failover.ts`;
const STORE = `${SHARD}record_client.ts`;
const PROCESS = "tests/property/_shard_process.ts";

export const MISTAKES: readonly Mistake[] = [
  {
    rule: "R1",
    text: "a leader that restarts goes on in its epoch",
    edits: [
      [
        MEMBER,
        "if (leader?.run !== this.#state.run) return;",
        "if (leader?.node !== this.#state.settings.node) return;",
      ],
      [
        MEMBER,
        "if (epoch <= this.#state.held.acceptedEpoch) return;",
        "if (this.#leader || epoch < this.#state.held.acceptedEpoch || !isListed(record.inSync, this.copy)) return;",
      ],
      [
        HELD_COPY,
        "this.epochs.begin(",
        "if (this.epochs.all.at(-1)?.epoch !== epoch) this.epochs.begin(",
      ],
    ],
  },
  {
    rule: "R2",
    text: "a node that restarts without its data keeps its copy number",
    edits: [[MEMBER, "newCopy(), settings", "settings.node, settings"]],
  },
  {
    rule: "R2",
    text: "a node that has lost the end of its log keeps its copy number",
    edits: [[HELD_COPY, "if (isWhole && isKnown) this.copy", "this.copy"]],
  },
  {
    rule: "R3",
    text: "the accepted epoch is not on disk",
    edits: [[
      HELD_COPY,
      "this.acceptedEpoch = saved.acceptedEpoch; // R3",
      "",
    ]],
  },
  {
    rule: "R4a",
    text: "a replica follows a leader of an older epoch",
    edits: [
      [FOLLOWING, "this.#state.held.acceptedEpoch, // R4a", "-1,"],
      [MEMBER, "message.acceptedEpoch > (", "-1 > ("],
    ],
  },
  {
    rule: "R4b",
    text:
      "a replica takes more from its old leader while it connects to the next",
    edits: [
      [PROCESS, "if (link !== this.#link) return;", ""],
      [
        PROCESS,
        "return this.#closeStream();\n      case",
        "return;\n      case",
      ],
      [
        PROCESS,
        'throw new Error("a stream does not begin where the replica\'s log ends");',
        "return;",
      ],
    ],
  },
  {
    rule: "R5a",
    text: "the offset alone decides on a partial resync",
    edits: [[EPOCHS, "return offset === 0 ||", "return true ||"]],
  },
  {
    rule: "R5b",
    text: "a member for whom the stream is gone is sent nothing",
    edits: [[LEADERSHIP, 'isBeginning ? "replace" : "ahead"', '"ahead"']],
  },
  {
    rule: "R6",
    text: "a listed copy is dropped for a full resync",
    edits: [[
      LEADERSHIP,
      "if (this.isMember(copy)) return",
      "if (epochless) return",
    ], [
      LEADERSHIP,
      "export class Leadership {",
      "const epochless = false;\nexport class Leadership {",
    ]],
  },
  {
    rule: "R6",
    text: "a copy that is being dropped is asked to join",
    edits: [
      [LEADERSHIP, "|| link !== this.links.get(node)?.link", ""],
      [LEADERSHIP, "    this.#drop(copy);\n    return", "    return"],
    ],
  },
  {
    rule: "R7a",
    text: "an acknowledgement counts whichever copy it is for",
    edits: [[
      LEADERSHIP,
      "one.sentMs = Math.max(ack.sentMs, one.sentMs); // R11",
      "one.sentMs = Math.max(ack.sentMs, one.sentMs);\n" +
      "for (const m of this.#others) if (m.node === node && m.copy !== copy) this.acknowledged.set(m.copy, { ...one, copy: m.copy });",
    ]],
  },
  {
    rule: "R7b",
    text: "an offset is acknowledged before it is on disk",
    edits: [[
      HELD_COPY,
      "this.#isDurable ? this.durableOffset : this.offset",
      "this.offset",
    ]],
  },
  {
    rule: "R8a",
    text: "a removal counts before it is confirmed",
    edits: [[
      LEADERSHIP,
      "const { inSync } = this.record;\n    const asked",
      "const inSync = this.#store.request?.next.inSync ?? this.record.inSync;\n    const asked",
    ]],
  },
  {
    rule: "R8b",
    text: "a new member counts only after it is confirmed",
    edits: [
      [
        LEADERSHIP,
        "this.#store.request?.next.inSync ?? inSync; // R8",
        "inSync;",
      ],
      [LEADERSHIP, "if (this.joining !== undefined) least", "if (false) least"],
    ],
  },
  {
    rule: "R9",
    text: "the committed offset is computed afresh each time",
    edits: [[HELD_COPY, "if (offset <= this.committedOffset) return;", ""]],
  },
  {
    rule: "R10",
    text: "reads are answered without waiting",
    edits: [
      [
        PROCESS,
        "data.entries.length <= committedOffset",
        "!isWrite || data.entries.length <= committedOffset",
      ],
      [PROCESS, "({ data }: HeldAnswer)", "({ data, isWrite }: HeldAnswer)"],
    ],
  },
  {
    rule: "R11",
    text: "the leader counts a promise from when the answer arrives",
    edits: [[
      MEMBER,
      "acknowledge(from, message)",
      "acknowledge(from, { ...message, sentMs: this.#state.nowMs })",
    ]],
  },
  {
    rule: "R11",
    text: "a leader does not look at the clock",
    edits: [[
      PROCESS,
      "isPossible && this.#world.nowMs() < untilMs",
      "isPossible && untilMs > 0",
    ]],
  },
  {
    rule: "R12",
    text: "writes that wait are answered with an error when leadership ends",
    edits: [[
      PROCESS,
      "this.#held = [];\n        return",
      "for (const { data, isWrite } of this.#held) if (isWrite) world.refuse(data.entries.at(-1)!);\n        this.#held = [];\n        return",
    ]],
  },
  {
    rule: "R13a",
    text: "a change that gets no answer is taken as failed",
    edits: [[
      STORE,
      "this.#repeatMs = this.#state.nowMs + this.pauseMs;",
      'if (outcome === "unknown") this.#request = undefined;',
    ]],
  },
  {
    rule: "R13b",
    text: "a leader that waits for the store keeps the others waiting",
    edits: [[
      LEADERSHIP,
      "return this.#state.isPast(this.#servedMs + failoverMs) &&",
      "return false && this.#state.isPast(this.#servedMs + failoverMs) &&",
    ]],
  },
  {
    rule: "R14a",
    text: "the set shrinks below min-in-sync",
    edits: [[
      CHANGES,
      "inSync.length <= this.#minInSync",
      "inSync.length <= 1",
    ]],
  },
  {
    rule: "R14b",
    text: "a silent member is removed no sooner than others campaign",
    edits: [[
      CHANGES,
      "hasListened(sinceMs, failoverMs / 2)",
      "hasListened(sinceMs, failoverMs * 1.5)",
    ]],
  },
  {
    rule: "R15",
    text: "a new member need only reach the committed offset",
    edits: [
      [CHANGES, "      leadership.startOffset,\n    ); // R15", "    );"],
      [CHANGES, "one.offset >= this.#nearOffset &&", ""],
    ],
  },
  {
    rule: "R15",
    text: "a new member may join with any offset",
    edits: [
      [CHANGES, "if (one.offset < neededOffset) return undefined;", ""],
      [CHANGES, "one.offset >= this.#nearOffset &&", ""],
    ],
  },
  {
    rule: "R16a",
    text: "a restarted process forgets its promise",
    edits: [
      [
        CANDIDACY,
        "Math.max(promised.sinceMs, this.#startedMs)",
        "promised.sinceMs",
      ],
      [
        CANDIDACY,
        "this.#parts.following.isSilentSince(heardMs); // R16",
        "this.#parts.following.isSilentSince(heardMs) || heardMs === this.#startedMs;",
      ],
    ],
  },
  {
    rule: "R16a",
    text: "the end of a leader ends the promises to those before it",
    edits: [[
      CANDIDACY,
      "this.hasEnded(record) && promised.epoch === record.epoch",
      "this.hasEnded(record)",
    ]],
  },
  {
    rule: "R16b",
    text: "a node campaigns although one that it reaches hears the leader",
    edits: [[CANDIDACY, "!this.#isLed(record.epoch)", "true"]],
  },
  {
    rule: "R16c",
    text: "a node campaigns although it reaches fewer than min-in-sync",
    edits: [[
      CANDIDACY,
      "if (answers.size + 1 < store.minInSync) return false;",
      "",
    ]],
  },
  {
    rule: "R17",
    text: "a candidate that gets no answer follows again",
    edits: [[
      FOLLOWING,
      "this.#store.request?.next.epoch ?? 0, // R17",
      "0,",
    ]],
  },
  {
    rule: "R18",
    text: "a new leader begins with itself as the only member",
    edits: [[
      REPLICA,
      "this.#campaign(record, inSync);",
      "this.#campaign(record, [{ node: settings.node, copy: held.copy }]);",
    ]],
  },
  {
    rule: "R19",
    text: "a new leader writes before it has heard from every member",
    edits: [
      [LEADERSHIP, "untilMs === -Infinity", "!isServing"],
      [
        PROCESS,
        "isPossible && this.#world.nowMs() < untilMs",
        "isPossible && (isWrite || this.#world.nowMs() < untilMs)",
      ],
    ],
  },
  {
    rule: "R20",
    text: "a member that is ahead of a new leader waits",
    edits: [[FOLLOWING, "this.aheadOfEpoch = message.epoch; // R20", ""]],
  },
  {
    rule: "R21",
    text: "a leader whose handover gets no answer resumes",
    edits: [[
      LEADERSHIP,
      "return epoch !== this.epoch;",
      "return epoch < this.epoch;",
    ]],
  },
  {
    rule: "R21",
    text: "a leader goes on writing while it hands over",
    edits: [[LEADERSHIP, " && !pausesWrites", ""]],
  },
  {
    rule: "R22",
    text: "a copy whose node does not answer is taken for gone",
    edits: [[
      PRE_VOTE,
      "this.#gone.has(copy)",
      "(this.#gone.has(copy) || !this.answers.has(node))",
    ]],
  },
  {
    rule: "R22",
    text: "an answer to an earlier question counts",
    edits: [[PRE_VOTE, "if (question !== this.#question) {", "if (false) {"]],
  },
  {
    rule: "R22",
    text: "an empty copy takes over while a node is absent",
    edits: [[CANDIDACY, "? settings.emptyAbsenceMsMax", "? 0"]],
  },
  {
    rule: "R23",
    text:
      "a replaced leader follows its successor while its command still runs",
    edits: [[MEMBER, "this.#isDraining = hasRunningCommand; // R23", ""]],
  },
  {
    rule: "R25",
    text: "a node does not put its newer record back",
    edits: [[STORE, "this.restore(record); // R25", ""]],
  },
  {
    rule: "R26",
    text: "a record that was put back is acted on at once",
    edits: [[
      RECORD_CHECK,
      "mark !== undefined && mark !== this.#confirmed",
      "false",
    ]],
  },
  {
    rule: "R27a",
    text: "a node that starts trusts the record",
    edits: [[
      RECORD_CHECK,
      "store.known === undefined ? undefined : state.nowMs",
      "undefined",
    ]],
  },
  {
    rule: "R27a",
    text: "a node that was stalled trusts the record",
    edits: [[RECORD_CHECK, "this.#noteAbsence(); // R27a", ""]],
  },
  {
    rule: "R27b",
    text: "a node forgets that it has asked for a change",
    edits: [[STORE, "memory?.hasAsked ?", "false ?"]],
  },
  {
    rule: "R27c",
    text: "a candidate that restarts follows the old leader at once",
    edits: [[REPLICA, "!this.#mayHaveWon(leader)", "true"]],
  },
  {
    rule: "R27d",
    text: "a node trusts the record after a long outage of the store",
    edits: [[RECORD_CHECK, "outageCount > this.#outageCount", "false"]],
  },
  {
    rule: "R28",
    text: "a record that was put back is taken as the refusal of a request",
    edits: [[
      STORE,
      'if (age === "newer") this.settle();',
      "if (true) this.settle();",
    ]],
  },
  {
    rule: "R39a",
    text: "the set shrinks to one copy without an operator",
    edits: [[CHANGES, "nowMs < this.#waivedUntilMs", "true"]],
  },
  {
    rule: "R39b",
    text: "the winner of a recovery writes alone",
    edits: [[REPLICA, "this.#store.minInSync > 1", "false"]],
  },
];
