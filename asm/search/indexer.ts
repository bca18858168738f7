/**
 * Adds documents to the mutable segment. The host calls `putBegin`, then `putTokens`, `putNumber`
 * and `putBox` in any order, then `putEnd`. It calls `putAbort` instead when one of them
 * reports that memory has run out. The document becomes live only in `putEnd`, so the
 * parts of a failed one are ordinary garbage.
 *
 *   scratch: | groups by term (hash table) | Group ... | Token ... | positions of one group |
 */
import { usedBytes } from "../base/memory";
import { setWord, touch, wordAt } from "./arrays";
import { boxNew } from "./column";
import { hashOf } from "./names";
import { invalidateCursors, needed } from "./pages";
import { Term } from "./postings";
import { Posting, postingsAppend } from "./postings_writer";
import { NAMESPACE_BYTES, normOf, Segment } from "./segment";
import { Workspace } from "./workspace";

/**
 * An occurrence of a term as the host writes it, followed by the term and padding to four
 * bytes. A term's positions must ascend. The position 0 with the frequency 0, as of a tag, is none.
 */
@unmanaged
export class Occurrence {
  length: u32;
  position: u32;
  frequency: u32;
  mask: u32;
  /** The host leaves this blank. */
  hash: u32;

  @inline get text(): u32 {
    return changetype<u32>(this) + offsetof<Occurrence>();
  }

  @inline get next(): Occurrence {
    return changetype<Occurrence>(this.text + (this.length + 3 & ~3));
  }
}

/** A position of a group's term. */
@unmanaged
export class Token {
  position: u32;
  previous: Token;
}

/** The occurrences of one term in the document. */
@unmanaged
export class Group {
  term: Term;
  frequency: u32;
  mask: u32;
  tokenCount: u32;
  lastToken: Token;
}

/** The document being added. */
@unmanaged
export class Draft {
  workspace: Workspace;
  segment: Segment;
  doc: u32;
  slotBits: u32;
  groups: u32;
  groupCount: u32;
  nextToken: u32;
  positions: u32;

  @inline group(index: u32): Group {
    return changetype<Group>(this.groups + index * offsetof<Group>());
  }
}

const draft = changetype<Draft>(memory.data(offsetof<Draft>(), 4));
const posting = changetype<Posting>(memory.data(offsetof<Posting>(), 4));

/** Begins a document with at most so many tokens, and returns its number. If it throws, there is nothing to abort. */
export function putBegin(handle: u32, segment: u32, tokenCount: u32): u32 {
  const workspace = draft.workspace = changetype<Workspace>(handle);
  const slotBits = 33 - clz(tokenCount | 1);
  const slotBytes = <u64>4 << slotBits;
  const tokenBytes = <u64>tokenCount * (offsetof<Group>() + offsetof<Token>() + 4);
  needed(<u32>workspace.reserveScratch(slotBytes + tokenBytes));
  invalidateCursors();
  memory.fill(workspace.scratch, 0, <u32>slotBytes);
  draft.segment = changetype<Segment>(segment);
  draft.doc = draft.segment.addNumber();
  draft.slotBits = slotBits;
  draft.groups = workspace.scratch + <u32>slotBytes;
  draft.groupCount = 0;
  draft.nextToken = draft.groups + tokenCount * offsetof<Group>();
  draft.positions = draft.nextToken + tokenCount * offsetof<Token>();
  return draft.doc;
}

function groupOf(term: Term): Group {
  const slots = draft.workspace.scratch;
  let slot = changetype<u32>(term) * 0x9e3779b1 >> 32 - draft.slotBits;
  while (wordAt(slots, slot) != 0) {
    const group = changetype<Group>(wordAt(slots, slot));
    if (group.term == term) return group;
    slot = slot + 1 & (1 << draft.slotBits) - 1;
  }
  const group = draft.group(draft.groupCount++);
  setWord(slots, slot, changetype<u32>(group));
  group.term = term;
  group.frequency = 0;
  group.mask = 0;
  group.tokenCount = 0;
  return group;
}

/** Adds the `Occurrence`s in the first bytes of the input. */
export function putTokens(bytes: u32): bool {
  const input = draft.workspace.input;
  const names = draft.segment.dictionary.names;
  const first = changetype<Occurrence>(input);
  const end = changetype<Occurrence>(input + bytes);
  // Most of the time goes to cache misses, so each level of the lookups is loaded for all at once.
  for (let each = first; each != end; each = each.next) each.hash = hashOf(each.text, each.length);
  for (let each = first; each != end; each = each.next) touch(names.bucketOf(each.hash));
  for (let each = first; each != end; each = each.next) touchTerm(load<Term>(names.bucketOf(each.hash)));
  for (let each = first; each != end; each = each.next) {
    const term = load<Term>(names.bucketOf(each.hash));
    touch(term.tail + term.tailBytes);
    touchTerm(changetype<Term>(term.next));
  }
  const usedBefore = usedBytes();
  let each = first;
  while (each != end && addToken(each)) each = each.next;
  draft.segment.postingBytes += <u32>(usedBytes() - usedBefore);
  return each == end;
}

/** A null term may be touched too: it reads as zeroes. */
// @ts-ignore: decorator
@inline
function touchTerm(term: Term): void {
  touch(changetype<u32>(term));
  touch(term.text);
}

function addToken(occurrence: Occurrence): bool {
  const term = draft.segment.dictionary.intern(occurrence.text, occurrence.length, occurrence.hash);
  if (!term) return false;
  const group = groupOf(term);
  group.mask |= occurrence.mask;
  if ((occurrence.frequency | occurrence.position) == 0) return true;
  const token = changetype<Token>(draft.nextToken);
  draft.nextToken += offsetof<Token>();
  token.position = max(occurrence.position, group.tokenCount == 0 ? 0 : group.lastToken.position);
  token.previous = group.lastToken;
  group.lastToken = token;
  group.tokenCount++;
  group.frequency = <u32>min<u64>(<u64>group.frequency + occurrence.frequency, u32.MAX_VALUE);
  return true;
}

/** Sets the document's cell in a column, once at most, to a number other than NaN. */
export function putNumber(column: u32, value: f64): bool {
  const usedBefore = usedBytes();
  const isPut = draft.segment.column(column).append(draft.doc, reinterpret<u64>(value));
  draft.segment.columnBytes += <u32>(usedBytes() - usedBefore);
  return isPut;
}

/** Sets the document's cell in a column, once at most, to the bytes in the input. */
export function putBox(column: u32, length: u32): bool {
  const usedBefore = usedBytes();
  const isPut = draft.segment.column(column).appendBox(draft.doc, draft.workspace.input, length);
  draft.segment.columnBytes += <u32>(usedBytes() - usedBefore);
  return isPut;
}

/** Makes the document live. The input has the term of its key, which has no live document. */
export function putEnd(keyLength: u32, documentLength: u32): bool {
  const segment = draft.segment;
  const usedBefore = usedBytes();
  let frequencyMax: u32 = 0;
  let appended: u32 = 0;
  posting.documentLength = documentLength;
  for (let i: u32 = 0; i < draft.groupCount; i++) touch(draft.group(i).term.tail + draft.group(i).term.tailBytes);
  for (; appended < draft.groupCount && append(draft.group(appended)); appended++) {
    frequencyMax = max(frequencyMax, draft.group(appended).frequency);
  }
  segment.postingCount += appended;
  segment.postingBytes += <u32>(usedBytes() - usedBefore);
  if (appended < draft.groupCount || !addKey(segment, draft.doc, draft.workspace.input, keyLength)) return false;
  segment.publish(draft.doc, documentLength, normOf(appended + 1, frequencyMax));
  draft.workspace.releaseScratch();
  return true;
}

/** Gives a document the key with this term, of which it must be the last; false if out of memory. */
export function addKey(segment: Segment, doc: u32, text: u32, length: u32): bool {
  const usedBefore = usedBytes();
  const box = boxNew(text + NAMESPACE_BYTES, length - NAMESPACE_BYTES);
  const term = segment.dictionary.intern(text, length);
  setWord(segment.keys, doc, box);
  posting.doc = doc;
  posting.frequency = posting.mask = 1;
  posting.documentLength = posting.positionCount = 0;
  const isAdded = box != 0 && changetype<u32>(term) != 0 && postingsAppend(term, posting);
  segment.documentBytes += <u32>(usedBytes() - usedBefore);
  return isAdded;
}

function append(group: Group): bool {
  let token = group.lastToken;
  for (let i = group.tokenCount; i != 0; token = token.previous) setWord(draft.positions, --i, token.position);
  posting.doc = draft.doc;
  posting.frequency = max<u32>(group.frequency, max<u32>(group.tokenCount, 1));
  posting.mask = group.mask;
  posting.positionCount = group.tokenCount;
  posting.positions = draft.positions;
  return postingsAppend(group.term, posting);
}

export function putAbort(): void {
  draft.segment.totalSize += draft.groupCount + 1;
  draft.workspace.releaseScratch();
}
