/** An intrusive doubly linked list in order of use, which sums the sizes of its members. */

/** The fields that a member has for its list. */
export interface LruMember<Member extends LruMember<Member>> {
  list: LruList<Member> | undefined;
  older: Member | undefined;
  newer: Member | undefined;
  /** It must not change while the member is in a list, except through `grow`. */
  bytes: number;
}

/** Members from the least to the most recently used. Every operation is O(1). */
export class LruList<Member extends LruMember<Member>> {
  oldest: Member | undefined = undefined;
  newest: Member | undefined = undefined;
  count = 0;
  bytes = 0;

  /** Makes a member the newest, and takes it out of any other list. */
  touch(member: Member): void {
    if (member === this.newest) return;
    member.list?.remove(member);
    member.list = this;
    member.older = this.newest;
    if (this.newest === undefined) this.oldest = member;
    else this.newest.newer = member;
    this.newest = member;
    this.count++;
    this.bytes += member.bytes;
  }

  remove(member: Member): void {
    const { older, newer } = member;
    if (older === undefined) this.oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.newest = older;
    else newer.older = older;
    member.list = member.older = member.newer = undefined;
    this.count--;
    this.bytes -= member.bytes;
  }
}

/** Changes the size of a member, which may be in a list. */
export function grow<Member extends LruMember<Member>>(
  member: Member,
  bytes: number,
): void {
  member.bytes += bytes;
  if (member.list !== undefined) member.list.bytes += bytes;
}
