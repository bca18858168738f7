// One shard: replication, the in-sync set, failover. R1 to R24 and R37 to R39 are rules of docs/internals/cluster-protocol.md.
//
// Read next(): it lists everything that can happen, each with the conditions under which it may.
//
// Messages need no variables. One that is under way changes nothing until it arrives, so "delayed" and "lost" are the runs
// in which its step comes late or never. What a node acknowledged before it ended or changed sides still counts for the
// leader that it was meant for.
// Nor does the clock. All it does is to end promises, and by R11 and R16 a leader stops relying on a promise before its giver
// stands for election. So a promise ends here when its giver stands, which is the latest that it can.
// Nor do stalls: a node that stands still, for however long, is one whose steps come late. Its promises are renewed all the
// while, as by a thread that sends and answers heartbeats for it, and may end at any time, as without one.
// Nor do clients: every leader answers, at once, all that it may answer, and answer() compares that with all earlier answers.

enum { NODES_MAX = 3, EFFECTS_MAX = 4 };
typedef unsigned char u8;

typedef struct {             // what etcd holds for the shard
  u8 epoch, leader;          // leader: a node, or NOBODY when the process that was elected has ended
  u8 inSync, lost;           // sets of nodes: the copy that the node holds now is listed; one is listed that no longer exists
  u8 alone;                  // with --auto, why one copy is listed: WAITS for a second one, or WAIVED, which only the check reads
} Record;
typedef struct {             // a compare-and-swap, against the record as its sender last read it
  u8 state;                  // NONE; SENT: it may be executed at any time; OVER: it was, or never will be
  Record to;                 // to.epoch: 1 if it begins a new epoch
} Request;
typedef struct {
  u8 role, epoch;            // epoch: the highest that it has accepted
  u8 empty;                  // it holds no copy
  u8 length, disk;           // effects in memory, and how many of them are on disk too
  u8 log[EFFECTS_MAX];       // each effect: its epoch, and a number that tells effects apart which share epoch and offset (by mistake)
  u8 running;                // with --long: a command has begun, and its effect is still to come
  u8 unapplied;              // with --early: so many effects at the end of the log are acknowledged, but not applied
  // The rest is what a leader knows.
  u8 inSync, lost;           // the set, as far as it is confirmed
  u8 alone;
  u8 acked[NODES_MAX];       // offset that each node has acknowledged, or SILENT
  u8 present;                // nodes that did so for the copy that they hold now, not for one that is lost
  u8 promised;               // nodes whose promise holds
  u8 committed, open;        // R9, R19
  Request ask;
  u8 forgotten, accepted;    // only with R16a or R4b broken: leaders it promised to before it restarted; the one that it asks, + 1
} Node;
typedef struct {
  Record record;
  Request orphan;            // a request whose sender has ended
  Node node[NODES_MAX];
  u8 seenLength, seen[EFFECTS_MAX];  // the longest log that an answer has shown to a client
  u8 dropped;                // effects that every node has and clients have seen; they are left out of all logs
  u8 restarts;               // counted only with --restarts
  u8 failedAt, failed;       // only with R12 broken: a write that was answered with an error
} State;
#include "check.h"

enum { FOLLOWER, CANDIDATE, LEADER };
enum { NONE, SENT, OVER };
enum { WAITS = 1, WAIVED };
enum { SILENT = 255 };
enum { WRITE, FINISH, FLUSH, RECEIVE, FOLLOW, DROP, STAND, REMOVE, ADD, HANDOVER, EXECUTE, LEARN, RESTART, FORCE, GIVE_UP, APPLY, FAIL, LOWER };

static int nodes = 3, effects = 2, minInSync = 1, restartsMax = 0;
static bool durable = false;     // nodes keep their logs on disk, but may still lose them
static bool slow = false;        // a request to etcd takes its time: see ask()
static bool longCommands = false;  // a command may outlive the lease and the epoch in which it began
static bool early = false;       // a replica acknowledges an effect before it applies it
static bool automatic = false;   // R39: min-in-sync is 2, but not for a new shard or after a takeover
#define NOBODY nodes
#define EACH(n) for (int n = 0; n < nodes; n++)
#define BIT(n) (1 << (n))
#define HAS(set, n) ((set) >> (n) & 1)
#define NAME(n) ("ABC"[n])
#define EPOCH(effect) ((effect) >> 2)

// ---------------------------------------------------------------- mistakes that an implementation could make
#define MISTAKES(M) \
  M(R1, "a leader that restarts goes on in its epoch") \
  M(R2, "a node that restarts without its data keeps its copy number") \
  M(R3, "the accepted epoch is not on disk") \
  M(R4a, "a replica follows a leader of an older epoch") \
  M(R4b, "a replica takes more from its old leader while it connects to the next") \
  M(R5a, "the offset alone decides on a partial resync") \
  M(R5b, "a leader no longer has the part of the stream that a member lacks") \
  M(R6, "a listed copy is dropped for a full resync") \
  M(R7a, "an acknowledgement counts whichever copy it is for") \
  M(R7b, "an offset is acknowledged before it is on disk") \
  M(R8a, "a removal counts before it is confirmed") \
  M(R8b, "a new member counts only after it is confirmed") \
  M(R9, "the committed offset is computed afresh each time") \
  M(R10, "reads are answered without waiting") \
  M(R11, "the leader counts a promise from when the answer arrives") \
  M(R12, "held writes are answered with an error when leadership ends") \
  M(R13a, "a change of the set that gets no answer is taken as failed") \
  M(R13b, "a leader that waits for etcd keeps the others waiting") \
  M(R14a, "the set shrinks below min-in-sync") \
  M(R14b, "a silent member is removed no sooner than others stand") \
  M(R15, "a new member need only reach the committed offset") \
  M(R16a, "a restarted process forgets its promise") \
  M(R16b, "a node stands although one that it reaches hears the leader") \
  M(R16c, "a node stands although it reaches fewer than min-in-sync") \
  M(R17, "a candidate that gets no answer follows again") \
  M(R18, "a new leader begins with itself as the only member") \
  M(R19, "a new leader writes before it has heard from every member") \
  M(R20, "a member that is ahead of a new leader waits") \
  M(R21, "a leader whose handover gets no answer resumes") \
  M(R22, "the operator chooses although a process with a listed copy still runs") \
  M(R23, "a replaced leader follows its successor while a command of its own still runs") \
  M(R24, "the thread that answers heartbeats goes on when its node stands for election") \
  M(R37, "a leader waits for a busy member although two other copies keep up") \
  M(R38a, "a replica that stops following discards effects that it has acknowledged but not applied") \
  M(R38b, "a replica that cannot apply an acknowledged effect keeps its copy number") \
  M(R39a, "the set shrinks to one copy without an operator") \
  M(R39b, "the winner of a recovery writes alone")
#include "options.h"
static bool exact = false;       // tell more states apart than needed, to check that those taken for the same are the same

// ---------------------------------------------------------------- what a leader concludes from what it knows
static int size(int set) { return __builtin_popcount(set); }

// The offset that the listed copy of r has acknowledged to leader l, or -1.
static int acked(const State *s, int l, int r, bool lost) {
  const Node *L = &s->node[l];
  if (r == l) return durable && KEPT(R7b) ? L->disk : L->length;
  if (L->acked[r] == SILENT || (lost == HAS(L->present, r) && KEPT(R7a))) return -1;
  return L->acked[r];
}
// R8: who counts is who is in the confirmed set or in the one that was asked for.
static Record members(const Node *L) {
  Record both = { 0, 0, L->inSync | L->ask.to.inSync, L->lost | L->ask.to.lost };
  if (!KEPT(R8a) && L->ask.state) both.inSync = L->ask.to.inSync, both.lost = L->ask.to.lost;
  if (!KEPT(R8b)) both.inSync = L->inSync, both.lost = L->lost;
  return both;
}
// R9: the smallest offset that a member has acknowledged.
static int smallestAcked(const State *s, int l) {
  Record m = members(&s->node[l]); int smallest = s->node[l].length;
  EACH(r) for (int lost = 0; lost <= 1; lost++)
    if (HAS(lost ? m.lost : m.inSync, r) && acked(s, l, r, lost) < smallest) smallest = acked(s, l, r, lost);
  return smallest;
}
static bool handsOver(const Node *L) { return L->ask.to.epoch; }
// R10, R11, R14, R21
static bool mayAnswer(const State *s, int l) {
  const Node *L = &s->node[l]; Record m = members(L);
  if (L->role != LEADER || handsOver(L) || (size(L->inSync | L->lost) < minInSync && !automatic)) return false;
  if (!KEPT(R7a)) return !((m.inSync | m.lost) & ~BIT(l) & ~L->promised);
  return !(m.inSync & ~BIT(l) & ~(L->promised & L->present)) && !(m.lost & ~(L->promised & ~L->present));
}
// R19
static bool heardFromAll(const State *s, int l) {
  const Node *L = &s->node[l];
  EACH(r) if ((HAS(L->inSync, r) && acked(s, l, r, false) < 0) || (HAS(L->lost, r) && acked(s, l, r, true) < 0)) return false;
  return true;
}
static int epochStart(const Node *L) { int i = 0; while (i < L->length && EPOCH(L->log[i]) < L->epoch) i++; return i; }

// R5: the replica sends its offset and the epoch of its last effect. Is its log the beginning of the leader's?
static bool isBeginning(const Node *x, const Node *L) {
  if (x->length > L->length || (!KEPT(R5b) && x->length + 1 < L->length)) return false;
  return !x->length || EPOCH(x->log[x->length - 1]) == EPOCH(L->log[x->length - 1]) || !KEPT(R5a);
}
static bool connected(const State *s, int n, int l) {
  const Node *x = &s->node[n], *L = &s->node[l];
  return x->role == FOLLOWER && L->role == LEADER && x->epoch == L->epoch && !x->empty && L->acked[n] != SILENT && HAS(L->present, n);
}

// ---------------------------------------------------------------- what changes together
static void discardUnapplied(Node *x) {
  for (; x->unapplied; x->unapplied--) x->log[--x->length] = 0;
  if (x->disk > x->length) x->disk = x->length;
}
// R38a: before it does anything but receive. Applying can fail, which is the step FAIL just before.
static void applyAcknowledged(Node *x) { if (KEPT(R38a)) x->unapplied = 0; else discardUnapplied(x); }
static void becomeFollower(Node *x) {
  applyAcknowledged(x);
  x->role = FOLLOWER;
  x->inSync = x->lost = x->alone = x->present = x->promised = x->committed = x->open = x->accepted = 0;
  memset(x->acked, 0, sizeof x->acked); memset(&x->ask, 0, sizeof x->ask);
}
static void stepDown(State *s, int n) {
  Node *x = &s->node[n];
  if (!KEPT(R12) && x->role == LEADER && x->length > s->seenLength && s->failedAt == SILENT)
    s->failedAt = s->seenLength, s->failed = x->log[s->seenLength];
  becomeFollower(x);
}
static void becomeLeader(State *s, int n) {
  Node *x = &s->node[n];
  becomeFollower(x);
  x->role = LEADER; x->epoch = s->record.epoch; x->inSync = s->record.inSync; x->lost = s->record.lost; x->alone = s->record.alone;
  memset(x->acked, SILENT, nodes);
}
static void loseIn(Record *r, int n) { if (HAS(r->inSync, n)) r->inSync &= ~BIT(n), r->lost |= BIT(n); }
// The process or the copy that the record and requests name as the leader is gone.
static void neverLeads(State *s, int n) {
  if (s->record.leader == n) s->record.leader = NOBODY;
  if (s->orphan.to.leader == n) s->orphan.to.leader = NOBODY;
  EACH(m) if (m != n && s->node[m].ask.state && s->node[m].ask.to.leader == n) s->node[m].ask.to.leader = NOBODY;
}
static void loseCopy(State *s, int n) {          // R2
  Node *x = &s->node[n];
  x->length = x->disk = x->epoch = x->unapplied = 0; memset(x->log, 0, sizeof x->log);
  if (!KEPT(R2)) return;
  x->empty = 1;
  loseIn(&s->record, n); loseIn(&s->orphan.to, n);
  EACH(l) if (l != n) {
    Node *L = &s->node[l];
    loseIn(&L->ask.to, n);
    if (L->role != LEADER) continue;
    if (HAS(L->inSync, n)) L->inSync &= ~BIT(n), L->lost |= BIT(n);  // what the lost copy said still counts
    else L->acked[n] = SILENT, L->promised &= ~BIT(n);
    L->present &= ~BIT(n);
  }
}
static void learn(State *s, int n) {             // n reads the record
  Node *x = &s->node[n];
  if (s->record.leader == n && x->role != LEADER) becomeLeader(s, n);
  else if (x->role == LEADER && s->record.epoch == x->epoch)
    x->inSync = s->record.inSync, x->lost = s->record.lost, x->alone = s->record.alone, memset(&x->ask, 0, sizeof x->ask);
  else stepDown(s, n);
}
static void execute(State *s, Record to) {       // etcd: the record is as the sender read it, and changes
  to.epoch += s->record.epoch;
  EACH(n) if (s->node[n].ask.state) s->node[n].ask.state = OVER;
  memset(&s->orphan, 0, sizeof s->orphan);
  s->record = to;
}
// Between request and answer the sender does only what is right both if the request was executed and if it was not (R8, R17,
// R21). So nobody can tell when in between it was, and it may as well be at once. With --slow that is not taken for granted.
static void ask(State *s, int n, Record to) {
  s->node[n].ask = (Request){ SENT, to };
  if (slow) return;
  execute(s, to); learn(s, n);
  if (to.leader != n) learn(s, to.leader);
}

// ---------------------------------------------------------------- everything that can happen
static void next(const State *s) {
  State copy, *t = &copy;
  EACH(n) {
    const Node *x = &s->node[n]; Node *y = &t->node[n];
    bool leads = x->role == LEADER, current = leads && x->epoch == s->record.epoch;

    // A leader executes a write. It need not hold any promise, only its answer does. Reads are left to answer().
    bool mayWrite = leads && !handsOver(x) && x->length < effects && (x->open || heardFromAll(s, n) || !KEPT(R19));
    if (x->alone == WAITS && KEPT(R39b)) mayWrite = false;
    if (mayWrite && longCommands && !x->running) {
      *t = *s; y->open = y->running = 1;
      step(t, (Step){ WRITE, n }, "%c begins a long command", NAME(n));
    }
    if (x->running ? x->length < effects : mayWrite) {
      int same = -1; bool taken = true;
      while (taken) {
        u8 e = x->epoch << 2 | ++same;
        taken = s->seenLength > x->length && s->seen[x->length] == e;
        EACH(m) if (s->node[m].length > x->length && s->node[m].log[x->length] == e) taken = true;
      }
      if (same && !mistake) violated("two different effects have the same epoch and offset");
      *t = *s; y->open = leads; y->running = 0; y->log[y->length++] = x->epoch << 2 | same;
      EACH(l) if (connected(s, n, l)) t->node[l].acked[n] = y->length;                    // only with R23 broken
      step(t, (Step){ x->running ? FINISH : WRITE, n }, "%c %s at offset %d", NAME(n), x->running ? "ends its command with a write" : "executes a write", s->dropped + x->length);
    }
    if (x->disk < x->length && durable) {
      *t = *s; y->disk = x->length;
      step(t, (Step){ FLUSH, n }, "%c has its log on disk", NAME(n));
    }

    if (x->unapplied) {
      *t = *s; y->unapplied = 0;
      step(t, (Step){ APPLY, n }, "%c applies what it has acknowledged", NAME(n));
    }
    if (x->unapplied && (!restartsMax || s->restarts < restartsMax)) {                    // as bad as a restart
      *t = *s; if (restartsMax) t->restarts++;
      if (KEPT(R38b)) loseCopy(t, n), neverLeads(t, n); else discardUnapplied(y);
      step(t, (Step){ FAIL, n }, "%c cannot apply what it has acknowledged", NAME(n));
    }

    // n hears from leader l.
    bool drains = x->running && KEPT(R23);                                                // its log is not final
    EACH(l) if (l != n && s->node[l].role == LEADER && !drains) {
      const Node *L = &s->node[l];
      if (connected(s, n, l)) {
        if (x->length >= L->length || x->running) continue;
        *t = *s; y->log[y->length++] = L->log[x->length]; t->node[l].acked[n] = y->length;
        if (KEPT(R7b)) y->disk = y->length;
        y->unapplied += early;                   // a restart that keeps its log is then a clean stop
        step(t, (Step){ RECEIVE, n, l }, "%c receives offset %d from %c and acknowledges it", NAME(n), s->dropped + x->length, NAME(l));
        continue;
      }
      if (L->epoch < x->epoch && KEPT(R4a)) continue;
      if (L->epoch <= x->epoch && x->role != FOLLOWER) continue;                          // R17
      if (!KEPT(R4b) && !x->empty && x->role == FOLLOWER && isBeginning(x, L) && x->accepted != l + 1) {
        *t = *s; y->accepted = l + 1;
        step(t, (Step){ FOLLOW, n, l }, "%c asks %c, which finds that it may follow from where its log ends", NAME(n), NAME(l));
        continue;
      }
      if (!x->empty && !isBeginning(x, L) && x->accepted != l + 1) {
        if (HAS(members(L).inSync, n) && KEPT(R6)) continue;                              // R20: it may stand
        if (HAS(s->record.inSync, n) && !mistake) violated("a listed copy is dropped");
        *t = *s; stepDown(t, n); loseCopy(t, n);
        step(t, (Step){ DROP, n, l }, "%c hears from %c that its log has diverged, and drops its data", NAME(n), NAME(l));
        continue;
      }
      *t = *s; stepDown(t, n); y->epoch = L->epoch; y->empty = 0; y->forgotten &= ~BIT(l);
      if (KEPT(R7b)) y->disk = y->length;
      t->node[l].acked[n] = y->length; t->node[l].present |= BIT(n);
      step(t, (Step){ FOLLOW, n, l }, "%c follows %c %s", NAME(n), NAME(l), x->empty ? "after a full resync" : "from where its log ends");
    }

    // n stands for election: R16. Its promises have ended.
    if (x->role == FOLLOWER && HAS(s->record.inSync, n) && s->record.leader != n && !drains) {
      *t = *s; applyAcknowledged(y); y->role = CANDIDATE; y->epoch = s->record.epoch;
      if (KEPT(R11) && KEPT(R24)) EACH(l) if (!HAS(x->forgotten, l)) t->node[l].promised &= ~BIT(n);
      ask(t, n, (Record){ 1, n, KEPT(R18) ? s->record.inSync : BIT(n), KEPT(R18) ? s->record.lost : 0, s->record.alone });
      step(t, (Step){ STAND, n }, "%c has no promise left and asks etcd to lead", NAME(n));
    }

    // A leader changes the in-sync set or hands over, one request at a time: R13. (One that was replaced would ask in vain.)
    if (current && !x->ask.state) EACH(r) if (r != n) {
      if (HAS(x->inSync | x->lost, r) && (size(x->inSync | x->lost) > minInSync || !KEPT(R14a) || !KEPT(R39a))) {
        *t = *s; ask(t, n, (Record){ 0, n, x->inSync & ~BIT(r), x->lost & ~BIT(r) });
        step(t, (Step){ REMOVE, n, r }, "%c asks etcd to remove %c from the in-sync set", NAME(n), NAME(r));
      }
      int need = KEPT(R9) ? x->committed : smallestAcked(s, n);
      if (epochStart(x) > need && KEPT(R15)) need = epochStart(x);
      if (!HAS(x->inSync, r) && HAS(x->present, r) && x->acked[r] != SILENT && x->acked[r] >= need) {
        *t = *s; ask(t, n, (Record){ 0, n, x->inSync | BIT(r), x->lost & ~BIT(r) });
        step(t, (Step){ ADD, n, r }, "%c asks etcd to add %c to the in-sync set", NAME(n), NAME(r));
      }
      if (HAS(x->inSync, r) && acked(s, n, r, false) == x->length && !x->running) {       // R21
        *t = *s; ask(t, n, (Record){ 1, r, x->inSync, x->lost });
        step(t, (Step){ HANDOVER, n, r }, "%c stops and asks etcd to make %c the leader", NAME(n), NAME(r));
      }
    }

    if (current && !x->ask.state && automatic && x->alone != WAIVED && !restartsMax) {    // R39c
      *t = *s; ask(t, n, (Record){ 0, n, BIT(n), 0, WAIVED });
      step(t, (Step){ LOWER, n }, "the operator lets %c go on alone", NAME(n));
    }

    // The process of n ends and another begins. Its request may still be on its way. (Of several such requests at most one
    // can ever be executed, so it is enough to keep one: this or an earlier one.)
    bool may = (!x->empty || leads) && (!restartsMax || s->restarts < restartsMax);
    for (int sent = 0; may && sent <= (x->ask.state == SENT); sent++) for (int kept = 0; kept <= durable; kept++) {
      *t = *s; y->running = 0; if (restartsMax) t->restarts++;
      if (sent) t->orphan = x->ask;
      if (!KEPT(R1) && kept && leads) {
        memset(y->acked, SILENT, nodes); y->promised = y->present = 0; memset(&y->ask, 0, sizeof y->ask);
      } else {                                                                            // R1
        neverLeads(t, n);
        becomeFollower(y);
      }
      if (!kept) loseCopy(t, n);
      else {                                                                              // R3
        y->length = y->disk; memset(y->log + y->length, 0, EFFECTS_MAX - y->length);
        if (!KEPT(R3)) y->epoch = 0;
        if (!KEPT(R16a)) EACH(l) if (HAS(s->node[l].promised, n)) y->forgotten |= BIT(l);
      }
      step(t, (Step){ RESTART, n }, "%c restarts%s", NAME(n), kept ? " with its log from disk" : " and has lost its data");
    }

    // etcd executes a request. A node reads the record.
    if (x->ask.state == SENT) {
      *t = *s; execute(t, x->ask.to);
      step(t, (Step){ EXECUTE, n }, "etcd executes the request of %c", NAME(n));
    }
    if (leads ? !current || x->ask.state == OVER : s->record.leader == n || x->ask.state == OVER) {
      *t = *s; learn(t, n);
      step(t, (Step){ LEARN, n }, "%c reads the record", NAME(n));
    }
    if (x->ask.state == SENT && !KEPT((!leads ? R17 : handsOver(x) ? R21 : R13a))) {
      *t = *s; t->orphan = x->ask; memset(&y->ask, 0, sizeof y->ask); if (!leads) becomeFollower(y);
      step(t, (Step){ GIVE_UP, n }, "%c gets no answer from etcd and goes on as before", NAME(n));
    }
  }
  if (s->orphan.state) {
    *t = *s; execute(t, s->orphan.to);
    step(t, (Step){ EXECUTE, NOBODY }, "etcd executes an earlier request");
  }

  // R22: no process holds a listed copy. The operator chooses what to go on with.
  int full = 0; EACH(n) if (!s->node[n].empty) full |= BIT(n);
  if ((!s->record.inSync || !KEPT(R22)) && !restartsMax) EACH(n) if ((!full || HAS(full, n)) && !s->node[n].running) for (int waits = 0; waits <= automatic; waits++) {
    *t = *s; Node *y = &t->node[n];
    becomeFollower(y); y->empty = 0; y->disk = y->length;
    execute(t, (Record){ 1, n, BIT(n), 0, waits ? WAITS : automatic ? WAIVED : 0 }); learn(t, n);
    int i = 0; while (i < t->seenLength && i < y->length && t->seen[i] == y->log[i]) i++;
    t->seenLength = i; memset(t->seen + i, 0, EFFECTS_MAX - i);                           // what clients saw beyond it is lost
    step(t, (Step){ FORCE, n }, "%s makes %c the leader", waits ? "a recovery" : "the operator", NAME(n));
  }
}

// ---------------------------------------------------------------- after each step
static bool differ(const u8 *a, int lengthA, const u8 *b, int lengthB) { return memcmp(a, b, lengthA < lengthB ? lengthA : lengthB); }

// All answers together must look as if one server had given them: each shows a log that begins with all that earlier ones showed.
static void answer(State *t) {
  int answering = 0;
  EACH(l) if (t->node[l].role == LEADER) {
    Node *L = &t->node[l];
    EACH(r) if (connected(t, r, l)) L->promised |= BIT(r);       // R11: acknowledgements come all the time, and each promises
    if (smallestAcked(t, l) > L->committed) L->committed = smallestAcked(t, l);
    answering += mayAnswer(t, l);
  }
  for (int again = 0; again < 2; again++) EACH(l) if (mayAnswer(t, l)) {    // one leader's answer may contradict the next one's
    const Node *L = &t->node[l];
    int sure = KEPT(R10) ? smallestAcked(t, l) : L->length;
    if (sure < 0) sure = 0;
    if (differ(L->log, sure, t->seen, t->seenLength)) violated("an acknowledged write is gone, and another stands in its place");
    if (sure == L->length && sure < t->seenLength) violated("a read misses an acknowledged write");
    if (sure > t->seenLength) {
      if (automatic && sure > epochStart(L) && size(members(L).inSync | members(L).lost) < 2 && L->alone != WAIVED) violated("a write is acknowledged with one copy");
      if (t->failedAt < sure && L->log[t->failedAt] == t->failed) violated("a write that was answered with an error shows up");
      t->seenLength = sure; memcpy(t->seen, L->log, sure);
    }
  }
  if (mistake) return;  // With a mistake we want to see what a client sees. Without, also that the reasons hold:
  if (answering > 1) violated("two leaders answer");
  EACH(n) if (HAS(t->record.inSync, n)) {
    const Node *x = &t->node[n];
    if ((durable ? x->disk : x->length) < t->seenLength || differ(x->log, x->length, t->seen, t->seenLength)) violated("a listed copy lacks an acknowledged write");
    EACH(m) if (HAS(t->record.inSync, m) && differ(x->log, x->length, t->node[m].log, t->node[m].length)) violated("two listed copies have diverged");
  }
}
// What every copy has and clients have seen is left out, so that runs may have any number of writes.
static void shorten(State *t) {
  while (t->seenLength && t->failedAt == SILENT && !restartsMax) {
    EACH(n) if (!t->node[n].empty && (t->node[n].length == t->node[n].unapplied || t->node[n].log[0] != t->seen[0] || (durable && !t->node[n].disk))) return;
    EACH(n) {
      Node *x = &t->node[n];
      if (!x->empty) { memmove(x->log, x->log + 1, EFFECTS_MAX - 1); x->log[EFFECTS_MAX - 1] = 0; x->length--; if (x->disk) x->disk--; }
      if (x->committed) x->committed--;
      if (x->role == LEADER) EACH(r) if (x->acked[r] != SILENT && x->acked[r]) x->acked[r]--;
    }
    memmove(t->seen, t->seen + 1, EFFECTS_MAX - 1); t->seen[EFFECTS_MAX - 1] = 0; t->seenLength--; t->dropped++;
  }
}
// A replaced leader that has lost a promise for good never answers again: what it knows of the others no longer matters.
static void forget(State *t) {
  EACH(l) {
    Node *L = &t->node[l];
    if (L->role != LEADER || L->epoch == t->record.epoch) continue;
    bool mute = L->lost & ~(L->promised & ~L->present);
    EACH(r) if (HAS(L->inSync, r) && r != l && t->node[r].epoch > L->epoch && !HAS(L->promised & L->present, r)) mute = true;
    if (!mute) continue;
    L->promised = L->committed = 0;
    EACH(r) if (L->acked[r] != SILENT) {
      if (L->open && !connected(t, r, l)) L->acked[r] = SILENT, L->present &= ~BIT(r);
      else L->acked[r] = 0;
    }
  }
}
// Epochs must fit in 6 bits.
#define RANK(used, e) __builtin_popcountll((used) & ((1ull << (e)) - 1))
static u64 epochsIn(const State *s) {
  u64 used = 1 | 1ull << s->record.epoch;
  EACH(n) { used |= 1ull << s->node[n].epoch; for (int i = 0; i < s->node[n].length; i++) used |= 1ull << EPOCH(s->node[n].log[i]); }
  for (int i = 0; i < s->seenLength; i++) used |= 1ull << EPOCH(s->seen[i]);
  return used;
}
static void renumberEpochs(State *t) {
  if (t->record.epoch < 60) return;
  u64 used = epochsIn(t);
  t->record.epoch = RANK(used, t->record.epoch);
  EACH(n) {
    Node *x = &t->node[n]; x->epoch = RANK(used, x->epoch);
    for (int i = 0; i < x->length; i++) x->log[i] = RANK(used, EPOCH(x->log[i])) << 2 | (x->log[i] & 3);
  }
  for (int i = 0; i < t->seenLength; i++) t->seen[i] = RANK(used, EPOCH(t->seen[i])) << 2 | (t->seen[i] & 3);
}
static void settle(State *t) {
  answer(t);
  if (restartsMax && restartsMax < minInSync && !t->record.inSync && t->seenLength)
    violated("fewer nodes than min-in-sync have restarted, and no listed copy is left that has the acknowledged write");
  shorten(t);
  if (!exact) forget(t);
  renumberEpochs(t);
}

// ---------------------------------------------------------------- when all is healthy again
// From here on no process ends and no message is lost, but for one fault that may last. With node f = fault % nodes:
// it is silent; it reaches etcd but no other node; it reaches the others, but they do not reach each other; it does not reach etcd;
// it is busy, so it takes no step while another thread says that it is alive. (A busy leader is silent once its time is up.)
enum { SILENT_NODE, CUT_OFF, CUT_LINK, NO_ETCD, BUSY, FAULTS };
static bool is(int kind, int n, int fault) { return fault >= 0 && fault / nodes == kind && fault % nodes == n; }
static bool stalls(int n, int fault) { return is(SILENT_NODE, n, fault) || is(BUSY, n, fault); }
static bool reach(int a, int b, int fault) {
  int f = fault % nodes, kind = fault / nodes;
  if (fault < 0 || kind == NO_ETCD || a == b) return true;
  return kind == CUT_LINK ? a == f || b == f : a != f && b != f;
}
// The nodes that n hears from. A candidate stays silent as long as etcd does not tell it the outcome: R17.
static int reached(const State *s, int n, int fault) {
  int set = 0;
  EACH(m) if (reach(n, m, fault) && !(is(NO_ETCD, m, fault) && s->node[m].role == CANDIDATE)) set |= BIT(m);
  return set;
}
// R13: without etcd a leader cannot replace a lost member. When that keeps it from answering, it stops sending.
static bool sends(const State *s, int l, int fault) {
  return !stalls(l, fault) && !(is(NO_ETCD, l, fault) && KEPT(R13b) && (s->node[l].role != LEADER || s->node[l].lost || s->node[l].alone == WAITS || !mayAnswer(s, l) || !heardFromAll(s, l)));
}
static bool hears(const State *s, int n, int l, int fault) { return reach(n, l, fault) && sends(s, l, fault); }

static int needed(const State *s) { return s->record.alone == WAIVED ? 1 : minInSync; }

// Which of the steps in next() the nodes take by themselves.
static bool wanted(const State *s, Step what, int fault) {
  int n = what.node, other = what.other, leader = s->record.leader;
  if (what.kind == EXECUTE) return true;
  if (stalls(n, fault)) return false;
  if (what.kind == FINISH) return true;
  if (is(NO_ETCD, n, fault) && what.kind != FLUSH && what.kind != RECEIVE && what.kind != FOLLOW && what.kind != DROP) return false;
  switch (what.kind) {
    case FLUSH: case APPLY: case LEARN: return true;
    case RECEIVE: case FOLLOW: case DROP: return other == leader && reach(n, other, fault);
    case ADD: return HAS(reached(s, n, fault), other);
    case REMOVE:
      // R37. A member that has followed this leader is waited for, unless two copies remain. With two nodes its time runs out.
      if (is(BUSY, other, fault) && nodes > 2 && HAS(s->node[n].inSync, other) && acked(s, n, other, false) >= 0)
        return size(s->node[n].inSync) > 2 && KEPT(R37);
      return HAS(s->node[n].lost, other) || !HAS(reached(s, n, fault), other) || (is(NO_ETCD, other, fault) && !isBeginning(&s->node[other], &s->node[n]));
    case STAND:
      if (leader != NOBODY && hears(s, n, leader, fault))                                 // R20
        return s->node[leader].role == LEADER && !isBeginning(&s->node[n], &s->node[leader]) && KEPT(R20);
      if (size(reached(s, n, fault)) < needed(s) && KEPT(R16c)) return false;
      if (leader == NOBODY || !sends(s, leader, fault)) return true;
      EACH(m) if (reach(n, m, fault) && hears(s, m, leader, fault) && KEPT(R16b)) return false;
      return size(s->record.inSync | s->record.lost) <= minInSync || !KEPT(R14b);         // else the leader removes n first
    default: return false;
  }
}
// Where it must end: one leader, all that it reaches in sync and up to date, and it answers reads and writes.
static bool healed(const State *s, int fault) {
  int l = s->record.leader; bool possible = false;
  EACH(n) if (HAS(s->record.inSync, n) && !stalls(n, fault) && !is(NO_ETCD, n, fault) && size(reached(s, n, fault)) >= needed(s)) possible = true;
  if (!possible) return true;                    // R22
  if (l == NOBODY || !sends(s, l, fault) || !mayAnswer(s, l) || !heardFromAll(s, l) || s->record.lost || s->record.alone == WAITS) return false;
  if (s->record.inSync != reached(s, l, fault) && !is(NO_ETCD, l, fault)) return false;
  EACH(n) if (HAS(s->record.inSync, n) && n != l && (!connected(s, n, l) || s->node[n].length != s->node[l].length)) return false;
  return smallestAcked(s, l) == s->node[l].length;
}

// ---------------------------------------------------------------- states that are the same but for names
// Nodes may be renamed; an epoch matters by its place among those of living leaders; effects matter by being equal or not.
static u64 fingerprint(const State *s) {
  u64 leaders = 0, used = exact ? epochsIn(s) : 0;
  EACH(n) if (s->node[n].role == LEADER) leaders |= 1ull << s->node[n].epoch;
#define PLACE(e) (exact ? RANK(used, e) : RANK(leaders, e) * 2 + (int)HAS(leaders, e))
  u64 own[NODES_MAX];                            // what a node is, without the names of others: nodes are put in this order
  EACH(n) {
    const Node *x = &s->node[n];
    u8 b[8] = { x->role | x->empty << 2 | x->open << 3 | HAS(s->record.inSync, n) << 4 | HAS(s->record.lost, n) << 5 | (s->record.leader == n) << 6 | x->running << 7,
      PLACE(x->epoch), x->length | x->disk << 4, x->committed | (x->role == LEADER ? epochStart(x) : 0) << 4,
      x->ask.state | x->ask.to.epoch << 2 | size(x->inSync) << 4 | size(x->lost) << 6, size(x->promised) | size(x->present) << 4, n == faultNow % nodes && faultNow >= 0 ? 1 + faultNow / nodes : 0, x->unapplied | x->alone << 4 };
    memcpy(&own[n], b, 8);
  }
  static const u8 orders[6][3] = { { 0, 1, 2 }, { 1, 0, 2 }, { 0, 2, 1 }, { 1, 2, 0 }, { 2, 0, 1 }, { 2, 1, 0 } };
  u64 least = ~0ull;
  for (int o = 0; o < (nodes == 3 ? 6 : nodes); o++) {
    const u8 *at = orders[o]; int place[NODES_MAX + 1]; bool sorted = true;
    for (int i = 0; i < nodes; i++) { place[at[i]] = i; if (i && own[at[i - 1]] > own[at[i]]) sorted = false; }
    if (exact ? o : !sorted) continue;
    place[nodes] = nodes;
#define MOVED(set) ((u64)(HAS(set, 0) << place[0] | HAS(set, 1) << place[1] | (nodes > 2 ? HAS(set, 2) << place[2] : 0)))
#define REQUEST(q) ((q).state ? (q).state | (u64)(q).to.epoch << 2 | (u64)place[(q).to.leader] << 4 | (u64)(q).to.alone << 6 | MOVED((q).to.inSync) << 8 | MOVED((q).to.lost) << 12 : 0)
    u8 names[EFFECTS_MAX][NODES_MAX + 2], count[EFFECTS_MAX] = { 0 };
#define EFFECT(i, e) ({ int c = 0; while (c < count[i] && names[i][c] != (e)) c++; if (c == count[i]) names[i][count[i]++] = (e); \
    (u64)(exact ? RANK(used, EPOCH(e)) << 2 | ((e) & 3) : c); })
    u64 h = mix(PLACE(s->record.epoch) | MOVED(s->record.inSync) << 8 | MOVED(s->record.lost) << 12 | place[s->record.leader] << 16 | s->restarts << 20 | s->seenLength << 24 | s->record.alone << 28, REQUEST(s->orphan));
    for (int i = 0; i < s->seenLength; i++) h = mix(h, EFFECT(i, s->seen[i]));
    if (mistake) h = mix(h, s->failedAt | s->failed << 8);
    for (int p = 0; p < nodes; p++) {
      const Node *x = &s->node[at[p]]; u64 log = 0, known = 0;
      for (int i = 0; i < x->length; i++) log |= EFFECT(i, x->log[i]) << 8 * i;
      if (x->role == LEADER) {
        known = MOVED(x->inSync) | MOVED(x->lost) << 4 | MOVED(x->present) << 8 | MOVED(x->promised) << 12;
        EACH(r) known |= (u64)(x->acked[r] == SILENT ? 7 : x->acked[r]) << (16 + 4 * place[r]);
      }
      h = mix(mix(h, own[at[p]]), log | MOVED(x->forgotten) << 48 | (u64)x->accepted << 52);
      if (x->role != FOLLOWER) h = mix(h, known | REQUEST(x->ask) << 32);
    }
    if (h < least) least = h;
  }
  return least;
}

// ---------------------------------------------------------------- printing, options
static void showLog(const State *s, const u8 *log, int length) {   // each effect: offset@epoch
  printf("[");
  for (int i = 0; i < length; i++) printf("%s%d@%d%s", i ? " " : "", s->dropped + i, EPOCH(log[i]), &"\0\0'\0\"\0?"[2 * (log[i] & 3)]);
  printf("]");
}
static void show(const State *s) {
  printf("       etcd: epoch %d, leader %c, in sync", s->record.epoch, s->record.leader == NOBODY ? '-' : NAME(s->record.leader));
  EACH(n) { if (HAS(s->record.inSync, n)) printf(" %c", NAME(n)); if (HAS(s->record.lost, n)) printf(" (%c, lost)", NAME(n)); }
  printf("; clients have seen "); showLog(s, s->seen, s->seenLength); printf("\n      ");
  EACH(n) {
    const Node *x = &s->node[n];
    printf(" %c: %s %d ", NAME(n), (const char *[]){ "follower", "candidate", "leader" }[x->role], x->epoch);
    if (x->empty) printf("empty"); else showLog(s, x->log, x->length);
    if (durable && x->disk < x->length) printf(" (%d on disk)", x->disk);
    if (x->unapplied) printf(" (%d not applied)", x->unapplied);
    printf(n < nodes - 1 ? "," : "\n");
  }
  const char *faults[FAULTS] = { "is silent", "reaches etcd but no other node", "reaches the others, but they do not reach each other", "does not reach etcd", "is busy" };
  if (faultNow >= 0) printf("       and %c %s\n", NAME(faultNow % nodes), faults[faultNow / nodes]);
}
int main(int count, char **words) {
  bool together = true;
  for (int i = 1; i < count; i++) {
    const char *w = words[i], *v = i + 1 < count ? words[i + 1] : "";
    if (!strcmp(w, "--nodes")) nodes = atoi(v), i++;
    else if (!strcmp(w, "--effects")) effects = atoi(v), i++;
    else if (!strcmp(w, "--min")) minInSync = atoi(v), i++;
    else if (!strcmp(w, "--auto")) automatic = true, minInSync = 2;
    else if (!strcmp(w, "--restarts")) restartsMax = atoi(v), i++;
    else if (!strcmp(w, "--durable")) durable = true;
    else if (!strcmp(w, "--slow")) slow = true;
    else if (!strcmp(w, "--long")) longCommands = true;
    else if (!strcmp(w, "--early")) early = true;
    else if (!strcmp(w, "--new")) together = false;
    else if (!strcmp(w, "--exact")) exact = true;
    else i += sharedOption(w, v);
  }
  if (mistake) exact = true;
  if (nodes < 1 || nodes > NODES_MAX || effects < 1 || effects > EFFECTS_MAX) { puts("out of range"); return 2; }
  State s; memset(&s, 0, sizeof s);
  s.failedAt = SILENT;
  s.record = (Record){ 1, 0, together ? BIT(nodes) - 1 : 1, 0, automatic && !together ? WAIVED : 0 };
  EACH(n) if (n && !together) s.node[n].empty = 1;
  becomeLeader(&s, 0);
  if (mistake) printf("%s: %s. ", mistakes[mistake].id, mistakes[mistake].text);
  printf("%d nodes, %d effects, min-in-sync %d%s, %s%s%s%s%s%s%s", nodes, effects, minInSync, automatic ? " by default" : "", durable ? "on disk" : "memory only",
    slow ? ", slow etcd" : "", longCommands ? ", long commands" : "", early ? ", early acknowledgements" : "", together ? "" : ", new shard", exact && !mistake ? ", exact" : "", heal ? ", always heals" : "");
  printf(mistake ? "\n" : ": "); fflush(stdout);
  return !search(&s, heal ? (minInSync < nodes ? FAULTS * nodes : 0) : -1);
}
