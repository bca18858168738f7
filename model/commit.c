// A transaction over several shards. T1 to T11 are rules of docs/internals/cluster-protocol.md.
//
// What the other models show is taken for granted here. A shard is a log with a committed prefix, and its replies leave
// only when that prefix covers them (shard.c). A failover keeps any longer prefix, and nothing else of the leader's state;
// a deposed leader cannot reply any more. A migration takes the committed keys along, and nothing else (move.c).
// With --crashes, a whole shard can also end and restart from its files: a kill keeps at least what was written to them,
// and a loss of power what was synced, whatever had been committed.
// Each shard has one slot. D is the decider, P and Q write, and R only reads.

enum { SHARDS_MAX = 4, LOG_MAX = 6 };
typedef unsigned char u8;

typedef struct {
  u8 log[LOG_MAX], length, committed, written, synced;
  u8 isLocked;               // the leader holds the transaction's lock in its memory
  u8 isQueued;               // its request waits for that lock
  u8 request;                // from the coordinator, in flight
  u8 reply, replyAt;         // to the coordinator, and the length of the log that it waits for
  u8 vote;                   // what the coordinator has heard
  u8 seen;                   // the client writes that the transaction has read here; LOST if a failover dropped one
  u8 hasOverwritten;         // it was applied on top of a write that it had not read
  u8 query, answer, answerAt;   // its question to the decider, and the reply, which waits in the decider's log
  u8 push, done, doneAt;     // the decider's own request to commit, and the reply
  u8 isConfirmed;            // the decider's leader has heard that reply
} Shard;
typedef struct {
  Shard shard[SHARDS_MAX];
  u8 phase, told;            // of the coordinator, and what its client has heard
  u8 isStale;                // a value that it had read was not current when it had all locks
  u8 writes;
} State;
#include "check.h"

enum { NOTHING, WRITE, PREPARED, COMMITTED, ABORTED, DECIDED, FORGOTTEN, MOVED };   // entries of a log
enum { EXECUTE = 1, PREPARE, DECIDE, COMMIT, ABORT };                                // requests
enum { EXECUTED = 1, YES, NO, ASKED };                                               // replies, and a vote that is awaited
enum { LOCKING, PREPARING, DECIDING, GONE };
enum { SUCCESS = 1, FAILURE };
enum { LOST = 9, D = 0 };
enum { PROGRESS, FAULT };

static int shards = 3, readers = 1, writesMax = 1;
static enum { NEVER, KILL, POWER } crashes = NEVER;
#define EACH(n) for (int n = 0; n < shards; n++)
#define IS_READER(n) ((n) >= shards - readers)
#define NAME(n) (IS_READER(n) ? 'R' : "DPQ"[n])

#define MISTAKES(M) \
  M(T1, "other commands do not wait for a lock") \
  M(T3a, "a shard prepares before the decider has its request") \
  M(T3b, "a shard that was only read votes before the others are locked") \
  M(T4, "a shard that was only read does not vote") \
  M(T5a, "a shard votes before its record is committed") \
  M(T5b, "a new leader does not lock the slots of prepared transactions") \
  M(T6, "the decider commits although it has lost its lock") \
  M(T7a, "a prepared shard aborts after a timeout") \
  M(T7b, "the decider answers 'aborted' and keeps the transaction") \
  M(T7c, "the decider tells of a decision that is not committed") \
  M(T7d, "a prepared shard waits for the coordinator") \
  M(T8, "the decider forgets a decision before every shard's commit is committed") \
  M(T9, "a slot migrates while a record names it") \
  M(T10, "the coordinator reports an error when the decider does not answer") \
  M(T11a, "a shard votes before its record is on disk") \
  M(T11b, "the decider tells of a decision that is not on disk") \
  M(T11c, "a shard confirms a commit that is not on disk")
#include "options.h"

static int countIn(const Shard *x, int length, int entry) {
  int count = 0;
  for (int i = 0; i < length; i++) count += x->log[i] == entry;
  return count;
}
static bool has(const Shard *x, int entry) { return countIn(x, x->length, entry) > 0; }
static bool hasCommitted(const Shard *x, int entry) { return countIn(x, x->committed, entry) > 0; }
static bool isPrepared(const Shard *x) { return has(x, PREPARED) && !has(x, COMMITTED) && !has(x, ABORTED) && !has(x, MOVED); }
static bool isDecided(const Shard *x) { return has(x, DECIDED) && !has(x, FORGOTTEN) && !has(x, MOVED); }
static bool blocks(const Shard *x) { return KEPT(T1) && (x->isLocked || (isPrepared(x) && KEPT(T5b))); }

// How much of a log a reply may tell of. It waits for the disk only if `isDurable`.
static int safe(const Shard *x, bool isDurable) {
  int kept = crashes == POWER ? x->synced : x->written;
  return isDurable && crashes && kept < x->committed ? kept : x->committed;
}

static void append(Shard *y, int entry) {
  if (y->length == LOG_MAX) { puts("the log is too short"); exit(2); }
  y->log[y->length++] = entry;
}
static void reply(Shard *y, int what, bool waits) { y->reply = what; y->replyAt = waits ? y->length : 0; }
static void apply(Shard *y, int entry) {
  y->hasOverwritten |= y->seen != countIn(y, y->length, WRITE);
  append(y, entry); y->isLocked = false;
}
static void finish(Shard *y, bool isCommit) {
  if (isPrepared(y)) { if (isCommit) apply(y, COMMITTED); else append(y, ABORTED); }
  y->isLocked = y->isQueued = false;
}
static void leave(State *t, int told, int request) {
  t->phase = GONE; t->told = told;
  EACH(n) { Shard *y = &t->shard[n]; y->vote = 0; if (request) y->request = request; }
}

// ---------------------------------------------------------------- everything that can happen
static void coordinate(const State *s) {
  State copy, *t = &copy;
  int executed = 0, agreed = 0, refused = 0;
  EACH(n) {
    executed += s->shard[n].vote && s->shard[n].vote != NO;
    agreed += n != D && s->shard[n].vote == YES;
    refused += s->shard[n].vote == NO;
  }
  if (s->phase == GONE) return;
  *t = *s; leave(t, NOTHING, NOTHING);
  step(t, (Step){ FAULT }, "the coordinator dies");
  if (s->phase < DECIDING || refused || !KEPT(T10)) {
    *t = *s; leave(t, FAILURE, NOTHING);
    EACH(n) if (n != D && !t->shard[n].request) t->shard[n].request = ABORT;
    step(t, (Step){ FAULT }, "the coordinator gives up, and reports an error");
  }
  // A request that locks, executes and votes at once is this step right behind the execution.
  if (s->phase == LOCKING) EACH(n) {
    bool mayVote = IS_READER(n) ? !KEPT(T3b) : s->shard[D].request != EXECUTE || !KEPT(T3a);
    if (n == D || s->shard[n].vote != EXECUTED || !mayVote) continue;
    *t = *s; t->shard[n].request = PREPARE; t->shard[n].vote = ASKED;
    step(t, (Step){ FAULT, n }, "the coordinator asks %c for its vote early", NAME(n));
  }
  if (s->phase == LOCKING && executed == shards) {
    *t = *s; t->phase = PREPARING;
    EACH(n) {
      Shard *y = &t->shard[n];
      if (y->seen != countIn(y, y->length, WRITE)) t->isStale = true;
      if (n == D || y->vote != EXECUTED) continue;
      if (IS_READER(n) && !KEPT(T4)) y->vote = YES; else y->request = PREPARE;
    }
    step(t, (Step){ FAULT }, "the coordinator asks for votes");
  }
  if (s->phase == PREPARING && agreed == shards - 1 && s->shard[D].vote == EXECUTED) {
    *t = *s; t->phase = DECIDING; t->shard[D].request = DECIDE;
    step(t, (Step){ FAULT }, "the coordinator asks D to commit");
  }
  if (s->phase == DECIDING && s->shard[D].vote == YES) {
    *t = *s; leave(t, SUCCESS, COMMIT); t->shard[D].request = NOTHING;
    step(t, (Step){ FAULT }, "the coordinator reports success");
  }
}

static void serve(const State *s, int n) {
  State copy, *t = &copy; const Shard *x = &s->shard[n]; Shard *y = &t->shard[n];
  *t = *s; y->request = NOTHING;
  step(t, (Step){ FAULT, n }, "a request to %c is lost", NAME(n));
  *t = *s; y->request = NOTHING;
  switch (x->request) {
  case EXECUTE: y->isQueued = true; break;
  case PREPARE:
    if (x->isLocked && IS_READER(n)) y->isLocked = false; else if (x->isLocked) append(y, PREPARED);
    reply(y, x->isLocked ? YES : NO, KEPT(T5a));
    break;
  case DECIDE:
    if (x->isLocked || !KEPT(T6)) apply(y, DECIDED), reply(y, YES, true); else reply(y, NO, true);
    break;
  default: finish(y, x->request == COMMIT);
  }
  step(t, (Step){ PROGRESS, n }, "%c is asked to %s", NAME(n), (const char *[]){ "", "execute", "prepare", "decide", "commit", "abort" }[x->request]);
}

static void recover(const State *s, int n) {       // T7, T8
  State copy, *t = &copy; const Shard *x = &s->shard[n], *d = &s->shard[D]; Shard *y = &t->shard[n];
  if (isPrepared(x) && !KEPT(T7a)) { *t = *s; finish(y, false); step(t, (Step){ PROGRESS, n }, "%c aborts", NAME(n)); }
  if (isPrepared(x) && !x->query && !x->answer && KEPT(T7d)) {
    *t = *s; y->query = true;
    step(t, (Step){ PROGRESS, n }, "%c asks D for the outcome", NAME(n));
  }
  if (x->query) {
    *t = *s; y->query = false; y->answer = isDecided(d) ? COMMIT : ABORT; y->answerAt = KEPT(T7c) ? d->length : 0;
    if (KEPT(T7b)) t->shard[D].isLocked = t->shard[D].isQueued = false;
    step(t, (Step){ PROGRESS, n }, "D answers %c: %s", NAME(n), isDecided(d) ? "committed" : "aborted");
  }
  if (x->answer && !x->answerAt) {
    *t = *s; y->answer = NOTHING; if (isPrepared(x)) finish(y, x->answer == COMMIT);
    step(t, (Step){ PROGRESS, n }, "%c hears the outcome", NAME(n));
  }
  if (isDecided(d) && countIn(d, safe(d, KEPT(T11b)), DECIDED) && !x->push && !x->done && !x->isConfirmed && KEPT(T7d)) {
    *t = *s; y->push = true;
    step(t, (Step){ PROGRESS, n }, "D, or the coordinator, asks %c to confirm its commit", NAME(n));
  }
  if (x->push) {
    *t = *s; y->push = false; if (isPrepared(x)) finish(y, true);
    y->done = true; y->doneAt = KEPT(T8) ? y->length : 0;
    step(t, (Step){ PROGRESS, n }, "%c commits if it has not, and confirms", NAME(n));
  }
  if (x->done && !x->doneAt) {
    *t = *s; y->done = false; y->isConfirmed = true;
    step(t, (Step){ PROGRESS, n }, "D hears that %c has committed", NAME(n));
  }
  if (x->query || x->answer || x->push || x->done) {
    *t = *s; y->query = y->answer = y->answerAt = y->push = y->done = y->doneAt = 0;
    step(t, (Step){ FAULT, n }, "the messages between D and %c are lost", NAME(n));
  }
}

static void failOver(State *t, int n, int length) {
  Shard *y = &t->shard[n];
  while (y->length > length) y->log[--y->length] = NOTHING;
  if (y->committed > length) y->committed = length;
  if (y->written > length) y->written = length;
  if (y->synced > length) y->synced = length;
  if (y->seen > countIn(y, length, WRITE)) y->seen = LOST;
  y->isLocked = y->isQueued = false;
  if (y->replyAt) y->reply = y->replyAt = 0;
  if (y->doneAt) y->done = y->doneAt = 0;
  if (n == D) EACH(m) {
    Shard *z = &t->shard[m];
    if (z->answerAt) z->answer = z->answerAt = 0;
    z->isConfirmed = false;
  }
}

static void next(const State *s) {
  State copy, *t = &copy;
  int confirmed = 0;
  coordinate(s);
  EACH(n) {
    const Shard *x = &s->shard[n]; Shard *y = &t->shard[n];
    if (x->request) serve(s, n);
    if (x->isQueued) {
      *t = *s; y->isQueued = false; y->isLocked = true; y->seen = countIn(x, x->length, WRITE); reply(y, EXECUTED, false);
      step(t, (Step){ PROGRESS, n }, "%c gets its lock, and executes", NAME(n));
    }
    if (n != D && !IS_READER(n)) recover(s, n), confirmed += x->isConfirmed;
    if (x->reply && !x->replyAt) {
      *t = *s; y->reply = NOTHING; if (s->phase != GONE) y->vote = x->reply;
      step(t, (Step){ PROGRESS, n }, "the reply of %c arrives", NAME(n));
    }
    if (x->committed < x->length) {
      *t = *s; y->committed++;
      step(t, (Step){ PROGRESS, n }, "the replicas of %c acknowledge an entry", NAME(n));
    }
    if (crashes && x->written < x->length) {
      *t = *s; y->written = x->length;
      step(t, (Step){ PROGRESS, n }, "%c writes its log to the file", NAME(n));
    }
    if (crashes == POWER && x->synced < x->written) {
      *t = *s; y->synced = x->written;
      step(t, (Step){ PROGRESS, n }, "the disk of %c has the file", NAME(n));
    }
    for (int length = crashes == POWER ? x->synced : x->written; crashes && length < x->committed; length++) {
      *t = *s; failOver(t, n, length);
      step(t, (Step){ FAULT, n }, "%c crashes, and finds %d entries", NAME(n), length);
    }
    if (x->isLocked && !isPrepared(x)) {
      *t = *s; y->isLocked = false;
      step(t, (Step){ PROGRESS, n }, "the lock in %c times out", NAME(n));
    }
    if (!blocks(x) && s->writes < writesMax) {
      *t = *s; append(y, WRITE); t->writes++;
      step(t, (Step){ FAULT, n }, "another client writes to %c", NAME(n));
    }
    for (int length = x->committed; length <= x->length; length++) {
      *t = *s; failOver(t, n, length);
      if (memcmp(t, s, sizeof *s)) step(t, (Step){ FAULT, n }, "%c fails over, and keeps %d entries", NAME(n), length);
    }
    // The new owner has no records. That matters only if there are any, since a lock may time out anyway.
    if (!KEPT(T9) && x->committed == x->length && (isPrepared(x) || isDecided(x))) {
      *t = *s; append(y, MOVED); y->committed++; y->isLocked = false;
      step(t, (Step){ FAULT, n }, "the slot of %c migrates", NAME(n));
    }
  }
  if (isDecided(&s->shard[D]) && confirmed == shards - readers - 1) {
    *t = *s; append(&t->shard[D], FORGOTTEN);
    step(t, (Step){ PROGRESS }, "D forgets its decision");
  }
}

// ---------------------------------------------------------------- what must hold
static void settle(State *t) {
  const Shard *d = &t->shard[D];
  if (t->told == SUCCESS && !hasCommitted(d, DECIDED) && KEPT(T11b)) violated("an acknowledged transaction may be lost");
  if (t->told == FAILURE && has(d, DECIDED)) violated("a transaction that was reported as failed appears");
  if (t->isStale && has(d, DECIDED)) violated("a transaction commits whose reads were never current together");
  EACH(n) {
    Shard *y = &t->shard[n];
    if (y->hasOverwritten) violated("a write of another client is overwritten");
    bool isDurable = !IS_READER(n) && (n == D ? KEPT(T11b) : KEPT(T11a));
    if (y->replyAt <= safe(y, isDurable)) y->replyAt = 0;
    if (y->doneAt <= safe(y, KEPT(T11c))) y->doneAt = 0;
    if (y->answerAt <= safe(d, y->answer == COMMIT && KEPT(T11b))) y->answerAt = 0;
    if (n == D || IS_READER(n)) continue;
    if (has(y, COMMITTED) && !hasCommitted(d, DECIDED)) violated("a shard has applied what may be aborted");
    if (has(d, DECIDED) && !has(y, COMMITTED) && !blocks(y)) violated("a client can read half of the transaction");
  }
}

// Once the coordinator is gone, the shards alone release every lock and remove every record.
static bool wanted(const State *s, Step what, int fault) { (void)s; (void)fault; return what.kind == PROGRESS; }
static bool healed(const State *s, int fault) {
  (void)fault;
  EACH(n) if (s->shard[n].isLocked || s->shard[n].isQueued || isPrepared(&s->shard[n]) || isDecided(&s->shard[n])) return false;
  return true;
}

static u64 fingerprint(const State *s) {
  u64 words[(sizeof *s + 7) / 8] = { 0 }, h = 0;
  memcpy(words, s, sizeof *s);
  for (unsigned i = 0; i < sizeof words / 8; i++) h = mix(h + i, words[i]);
  return h;
}

// ---------------------------------------------------------------- printing, options
static void show(const State *s) {                // each log; '|' ends the committed part
  printf("      ");
  EACH(n) {
    const Shard *x = &s->shard[n];
    printf(" %c%s:", NAME(n), x->isLocked ? " (locked)" : "");
    for (int i = 0; i <= x->length; i++) {
      if (i == x->committed) printf(" |");
      if (i < x->length) printf(" %s", (const char *[]){ "", "write", "prepared", "committed", "aborted", "decided", "forgotten", "moved" }[x->log[i]]);
    }
    printf(";");
  }
  printf("\n");
}
int main(int count, char **words) {
  for (int i = 1; i < count; i++) {
    const char *w = words[i], *v = i + 1 < count ? words[i + 1] : "";
    if (!strcmp(w, "--shards")) shards = atoi(v), i++;
    else if (!strcmp(w, "--readers")) readers = atoi(v), i++;
    else if (!strcmp(w, "--writes")) writesMax = atoi(v), i++;
    else if (!strcmp(w, "--crashes")) crashes = strcmp(v, "kill") ? POWER : KILL, i++;
    else i += sharedOption(w, v);
  }
  int writers = shards - readers;
  if (shards < 2 || shards > SHARDS_MAX || readers > 1 || writers < 1 || writers > 3 || writesMax > 2) { puts("out of range"); return 2; }
  State s; memset(&s, 0, sizeof s);
  EACH(n) s.shard[n].request = EXECUTE;
  if (mistake) printf("%s: %s. ", mistakes[mistake].id, mistakes[mistake].text);
  printf("%d shards that write, %d that read, %d other writes%s%s%s", writers, readers, writesMax,
         (const char *[]){ "", ", kills", ", losses of power" }[crashes], heal ? ", always heals" : "", mistake ? "\n" : ": ");
  fflush(stdout);
  return !search(&s, heal ? 0 : -1);
}
