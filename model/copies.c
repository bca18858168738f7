// Elections and full syncs while disks lie (R31 to R34, R36).
//
// The directory of a stopped node can be rolled back to a snapshot of any node's, lose the end of its log, or lose a write
// from the middle in a repair. Leases, messages and the store are as shard.c and recovery.c show, so each step is atomic.
// With --power, a node syncs a write some time after it has executed it, and a crash before that loses it.
// A set of writes is a bit mask, and a log has its writes in the order of their bits.

enum { NODES_MAX = 3, WRITES_MAX = 3, EPOCHS_MAX = 5, NONE = 255 };
typedef unsigned char u8;

// isListed: the record has this copy's number. On a disk, that takes the mark of a clean stop.
typedef struct { u8 log, holes, isListed; } Copy;
// isMember: the record lists some copy of this node. isInherited: an earlier process has given the copy its number.
typedef struct { Copy copy; u8 isUp, isMember, isInherited, follows, unsynced; } Node;
typedef struct {
  Node node[NODES_MAX];
  Copy snapshot; u8 snapshotOf, lies;
  u8 leader, epoch, writes, epochOf[WRITES_MAX];
  u8 floor, gapFrom[EPOCHS_MAX + 1];             // Both are in the record. A gap ends where the epoch of its index begins.
  u8 acknowledged, current, recorded;            // All acknowledged writes; those that no recovery has left out; those below the floor.
  u8 replicated;                                 // With --power: those that were acknowledged while a replica was in sync.
  u8 harm;
} State;
#include "check.h"

enum { PROGRESS, CLIENT, FAULT };
enum { WORSE_LEADER = 1, DISCARDED };
static int nodes = 3, writesMax = 2, epochsMax = 3, liesMax = 1;
static bool power;
#define EACH(n) for (int n = 0; n < nodes; n++)

#define MISTAKES(M) \
  M(R31, "a process acknowledges or leads under the copy number that it found on disk") \
  M(R32a, "a repaired copy resyncs partially") \
  M(R32b, "an election takes a repaired copy for complete") \
  M(R32c, "an intact copy is chosen although a repaired one is ahead") \
  M(R32d, "a copy of an abandoned epoch is chosen for its position") \
  M(R33a, "a recovery does not wait for a member") \
  M(R33b, "a copy below the floor does not wait for absent nodes") \
  M(R34, "a copy in a gap takes a full sync") \
  M(R36, "a replica acknowledges a write that it has not synced")
#include "options.h"

static int last(u8 log) { return 31 - __builtin_clz(log); }
// A position is the last write's epoch and the offset, in one number that sorts in that order.
static u8 position(const State *s, u8 log) { return log ? s->epochOf[last(log)] * 8 + __builtin_popcount(log) : 0; }
static u8 data(const Node *x) { return x->copy.log & ~x->copy.holes; }
static bool isPrefix(u8 log, u8 of) { return !log || (of & ((2 << last(log)) - 1)) == log; }

// Returns where the gap begins in which a log ends, or NONE.
static u8 gapOf(const State *s, u8 log) {
  u8 at = position(s, log);
  for (int e = at / 8 + 1; e <= s->epoch; e++) if (at > s->gapFrom[e]) return s->gapFrom[e];
  return NONE;
}
static bool isInGap(const State *s, u8 log) { return gapOf(s, log) != NONE; }

static bool isSuspect(const State *s, const Node *x) {
  u8 from = gapOf(s, x->copy.log);
  bool mayHaveBranched = from != NONE && from && from / 8 != position(s, x->copy.log) / 8;
  return (x->copy.holes && KEPT(R32b)) || (mayHaveBranched && KEPT(R32d));
}

// The record lists the node's present copy, or none, in the place of any earlier one.
static void list(State *t, int n, bool isListed) {
  t->node[n].isMember = t->node[n].copy.isListed = isListed;
  if (t->snapshotOf == n) t->snapshot.isListed = false;
}

static void renew(Node *y) {
  if (y->isInherited && KEPT(R31)) y->copy.isListed = false;
  y->isInherited = false;
}

static void raiseFloor(State *t) { t->recorded = t->current; t->floor = position(t, t->current); }

static void lead(State *t, int n) {
  u8 missing = t->current & ~data(&t->node[n]);
  EACH(m) {
    const Node *x = &t->node[m];
    if (missing & data(x) & (x->isUp || x->isMember ? 255 : t->recorded)) t->harm = WORSE_LEADER;
  }
  t->current &= ~missing; t->recorded &= ~missing;
  t->leader = n; t->epoch++;
  renew(&t->node[n]);
  if (!t->node[n].copy.isListed) list(t, n, true);
}

// R22. A suspect copy leads only if no other has any data, which leaves nothing to check.
static bool mayRecover(const State *s, int n) {
  u8 own = position(s, s->node[n].copy.log);
  if (isSuspect(s, &s->node[n])) return false;
  EACH(m) {
    const Node *x = &s->node[m];
    if (x->copy.isListed) return false;
    if (!x->isUp && ((x->isMember && KEPT(R33a)) || (own < s->floor && KEPT(R33b)))) return false;
    if (x->isUp && position(s, x->copy.log) > own && (!isSuspect(s, x) || KEPT(R32c))) return false;
  }
  return true;
}

static void elect(const State *s, int n) {
  State copy = *s, *t = &copy;
  const Node *x = &s->node[n];
  if (x->copy.isListed) { lead(t, n); step(t, (Step){ PROGRESS, n }, "node %d is elected", n); return; }
  if (!mayRecover(s, n)) return;
  lead(t, n);
  EACH(m) if (m != n) list(t, m, false);
  u8 own = position(s, x->copy.log);
  for (int e = own / 8 + 1; e < t->epoch; e++) {  // Of a gap in which the winner ends, the earlier epochs remain.
    if (t->gapFrom[e] / 8 < own / 8) t->gapFrom[own / 8] = t->gapFrom[e];
    t->gapFrom[e] = NONE;
  }
  t->gapFrom[t->epoch] = own;
  t->floor = own; t->recorded = t->current;
  step(t, (Step){ PROGRESS, n }, "node %d recovers the shard", n);
}

static void replicate(const State *s, int n) {
  State copy = *s, *t = &copy;
  const Node *x = &s->node[n], *leader = &s->node[s->leader]; Node *y = &t->node[n];
  bool isBehind = isPrefix(x->copy.log, leader->copy.log);
  u8 lacks = leader->copy.log & ~x->copy.log;
  if (x->follows) {
    if (lacks) { y->copy.log |= lacks & -lacks; y->unsynced |= power * (lacks & -lacks); step(t, (Step){ PROGRESS, n }, "node %d receives a write", n); }
    else if (!x->copy.isListed && !x->unsynced) { list(t, n, true); step(t, (Step){ PROGRESS, n }, "node %d joins", n); }
  } else if (isBehind && (!x->copy.holes || !KEPT(R32a))) {
    y->follows = true; renew(y);
    step(t, (Step){ PROGRESS, n }, "node %d resyncs partially", n);
  } else if (!x->copy.isListed && (isBehind || !isInGap(s, x->copy.log) || !KEPT(R34))) {
    if (s->acknowledged & data(x) & ~data(leader)) t->harm = DISCARDED;
    y->copy = (Copy){ leader->copy.log, leader->copy.holes }; y->follows = true; y->isInherited = y->unsynced = 0;
    step(t, (Step){ PROGRESS, n }, "node %d takes a full sync", n);
  }
}

static void serve(const State *s) {
  State copy, *t = &copy;
  u8 committed = s->node[s->leader].copy.log & ~s->node[s->leader].unsynced; bool holdsLease = true, hasReplica = false;
  EACH(n) {
    const Node *x = &s->node[n];
    if (!x->isMember || n == s->leader) continue;
    committed &= x->copy.log & ~(KEPT(R36) ? x->unsynced : 0); hasReplica = true;
    if (x->follows && x->copy.isListed) continue;
    holdsLease = false;
    *t = *s; list(t, n, false); raiseFloor(t); step(t, (Step){ PROGRESS, n }, "node %d is removed", n);
  }
  if (!holdsLease) return;
  if (committed & ~s->current) {
    *t = *s; t->acknowledged |= committed; t->current |= committed;
    if (power && hasReplica) t->replicated |= committed;
    step(t, (Step){ PROGRESS }, "the leader replies");
  }
  if (s->writes == writesMax) return;
  *t = *s; t->epochOf[t->writes] = s->epoch; t->node[s->leader].unsynced |= power << t->writes; t->node[s->leader].copy.log |= 1 << t->writes++;
  step(t, (Step){ CLIENT }, "a client writes");
}

static void lie(const State *s, int n) {
  State copy, *t = &copy;
  const Node *x = &s->node[n]; Copy *y = &t->node[n].copy;
  if (s->snapshotOf == NONE) {
    *t = *s; t->snapshotOf = n; t->snapshot = x->copy; t->snapshot.isListed &= !x->isUp;
    step(t, (Step){ FAULT, n }, "the directory of node %d is copied", n);
  }
  if (x->isUp) return;
  if (s->snapshotOf != NONE) {
    *t = *s; t->lies++; *y = s->snapshot; y->isListed &= s->snapshotOf == n;
    step(t, (Step){ FAULT, n }, "node %d is given that copy", n);
  }
  for (u8 write = 1; write <= x->copy.log; write *= 2) {
    if (!(data(x) & write)) continue;
    *t = *s; t->lies++; *y = (Copy){ y->log & (write - 1), y->holes & (write - 1) };
    step(t, (Step){ FAULT, n }, "the log of node %d is truncated", n);
    *t = *s; t->lies++; y->holes |= write; y->isListed = false;
    step(t, (Step){ FAULT, n }, "node %d is repaired", n);
  }
}

static void next(const State *s) {
  State copy, *t = &copy;
  if (s->leader != NONE) serve(s);
  EACH(n) {
    Node *y = &t->node[n];
    if (s->lies < liesMax) lie(s, n);
    if (!s->node[n].isUp) { *t = *s; y->isUp = true; y->isInherited = y->copy.isListed; step(t, (Step){ PROGRESS, n }, "node %d starts", n); continue; }
    if (s->node[n].unsynced) { *t = *s; y->unsynced = 0; step(t, (Step){ PROGRESS, n }, "node %d syncs its log", n); }
    for (int isClean = 0; isClean < 2; isClean++) {
      *t = *s; y->isUp = y->follows = y->isInherited = false; y->copy.isListed &= isClean;
      if (!isClean) y->copy.log &= ~y->unsynced;
      y->unsynced = 0;
      if (n == s->leader) { t->leader = NONE; EACH(m) t->node[m].follows = false; }
      step(t, (Step){ FAULT, n }, isClean ? "node %d shuts down" : "node %d is killed", n);
    }
    if (s->leader == NONE && s->epoch < epochsMax) elect(s, n);
    if (s->leader != NONE && s->leader != n) replicate(s, n);
  }
}

static void settle(State *t) {
  if (t->harm) violated(t->harm == DISCARDED ? "a full sync discards an acknowledged write" : "a worse copy is elected");
  u8 lost = t->replicated;
  EACH(n) lost &= ~data(&t->node[n]);
  if (lost && t->lies < 2) violated("one bad disk loses a replicated write");
  if (t->lies == liesMax) { t->snapshot = (Copy){ 0 }; t->snapshotOf = NONE; }
}

static bool wanted(const State *s, Step what, int fault) { (void)s; (void)fault; return what.kind == PROGRESS; }
// An operator is needed only if a suspect copy has the latest write, or for a copy in a gap.
static bool healed(const State *s, int fault) {
  (void)fault;
  if (s->leader != NONE) {
    EACH(n) if (!s->node[n].copy.isListed && !isInGap(s, s->node[n].copy.log)) return false;
    return true;
  }
  int best[2] = { -1, -1 };
  EACH(n) { int at = position(s, s->node[n].copy.log), *most = &best[isSuspect(s, &s->node[n])]; if (at > *most) *most = at; }
  return s->epoch == epochsMax || best[true] > best[false];
}

static u64 fingerprint(const State *s) {
  State rest = *s; u64 h = 0;
  EACH(n) { u64 word = 0; memcpy(&word, &s->node[n], sizeof(Node)); h += mix(mix(word, 1), (s->leader == n) + 2 * (s->snapshotOf == n)); }
  rest.leader = rest.snapshotOf = 0;
  for (size_t i = sizeof s->node; i < sizeof rest; i++) h = mix(h, ((u8 *)&rest)[i]);
  return h;
}

static void show(const State *s) {
  printf("       epoch %d, acknowledged %x;", s->epoch, s->acknowledged);
  EACH(n) {
    const Node *x = &s->node[n];
    printf(" %d: log %x, data %x%s%s%s;", n, x->copy.log, data(x), x->copy.isListed ? ", listed" : "", x->isUp ? "" : ", down", s->leader == n ? ", leads" : "");
  }
  printf("\n");
}

int main(int count, char **words) {
  for (int i = 1; i < count; i++) {
    const char *word = words[i], *value = i + 1 < count ? words[i + 1] : "";
    int *bound = !strcmp(word, "--nodes") ? &nodes : !strcmp(word, "--writes") ? &writesMax : !strcmp(word, "--epochs") ? &epochsMax : !strcmp(word, "--lies") ? &liesMax : NULL;
    if (bound) { *bound = atoi(value); i++; } else if (!strcmp(word, "--power")) power = true; else i += sharedOption(word, value);
  }
  if (nodes > NODES_MAX || writesMax > WRITES_MAX || epochsMax > EPOCHS_MAX) { puts("a bound is too large"); return 2; }
  State s = { .snapshotOf = NONE, .epoch = 1 };
  memset(s.gapFrom, NONE, sizeof s.gapFrom);
  EACH(n) s.node[n] = (Node){ .copy.isListed = true, .isUp = true, .isMember = true, .follows = n > 0 };
  if (mistake) printf("%s: %s. ", mistakes[mistake].id, mistakes[mistake].text);
  printf("%d nodes, %d writes, %d epochs, %d faults of disks%s%s%s", nodes, writesMax, epochsMax, liesMax, power ? ", losses of power" : "", heal ? ", always heals" : "", mistake ? "\n" : ": ");
  fflush(stdout);
  return !search(&s, heal ? 0 : -1);
}
