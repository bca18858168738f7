// A read of several shards without locks (T12), beside a pipeline that writes to all of them (T13), and beside single writes.
//
// Each shard has one slot, whose value counts its writes. The pipeline takes effect for clients at the moment when it has all
// its locks. A transaction looks the same from here: it has all its locks before any shard applies its part (commit.c).
// The read must return values that were current together at some moment between its start and its end.

enum { SHARDS = 3 };
typedef unsigned char u8;

typedef struct {
  u8 value;
  u8 step;                   // of the pipeline here
  u8 isChanged;              // the slot's version is not older than the reader's mark
  u8 isRead, read;           // what the reader has got
} Shard;
typedef struct {
  Shard shard[SHARDS];
  u8 phase, writes;
  unsigned long long seen;   // a bit for each combination of values that has been current since the read began
} State;
#include "check.h"

enum { AHEAD, LOCKED, EXECUTED };
enum { BEFORE, READING, OVER };
enum { PROGRESS, FAULT, WRITES_MAX = 2 };
#define EACH(n) for (int n = 0; n < SHARDS; n++)

#define MISTAKES(M) \
  M(T12a, "a read ignores the slot's version") \
  M(T12b, "a read ignores the slot's lock") \
  M(T12c, "a read uses a mark that it got after it began") \
  M(T12d, "a new leader takes its slots for unchanged") \
  M(T13, "a shard executes its share of a pipeline before all shards are locked")
#include "options.h"

static bool hasAllLocks(const State *s) {
  EACH(n) if (s->shard[n].step == AHEAD) return false;
  return true;
}
static int current(const State *s) {
  int values = 0;
  EACH(n) values = values * 4 + s->shard[n].value + (s->shard[n].step == LOCKED && hasAllLocks(s))
    - (s->shard[n].step == EXECUTED && !hasAllLocks(s));
  return values;
}

static void next(const State *s) {
  State copy, *t = &copy;
  if (s->phase == BEFORE) { *t = *s; t->phase = READING; step(t, (Step){ PROGRESS }, "the read begins"); }
  EACH(n) {
    const Shard *x = &s->shard[n]; Shard *y = &t->shard[n];
    if (x->step == AHEAD) { *t = *s; y->step = LOCKED; step(t, (Step){ PROGRESS, n }, "the pipeline locks shard %d", n); }
    if (x->step == LOCKED && (hasAllLocks(s) || !KEPT(T13))) {
      *t = *s; y->step = EXECUTED; y->value++; y->isChanged = true;
      step(t, (Step){ PROGRESS, n }, "shard %d executes its share, and releases the lock", n);
    }
    if (x->step != LOCKED && s->writes < WRITES_MAX) {
      *t = *s; y->value++; y->isChanged = true; t->writes++;
      step(t, (Step){ FAULT, n }, "another client writes to shard %d", n);
    }
    if (x->isChanged && (s->phase == BEFORE || !KEPT(T12c))) {
      *t = *s; y->isChanged = false;
      step(t, (Step){ FAULT, n }, "the reader's node gets a mark from shard %d", n);
    }
    if (x->step != LOCKED && x->isChanged != KEPT(T12d)) {
      *t = *s; y->isChanged = KEPT(T12d);
      step(t, (Step){ FAULT, n }, "shard %d has a new leadership", n);
    }
    if (s->phase != READING || x->isRead) continue;
    bool isStale = (x->isChanged && KEPT(T12a)) || (x->step == LOCKED && KEPT(T12b));
    *t = *s; y->isRead = true; y->read = x->value;
    if (isStale) t->phase = OVER;
    step(t, (Step){ PROGRESS, n }, isStale ? "shard %d calls the read stale" : "shard %d is read", n);
  }
}

static void settle(State *t) {
  if (t->phase != READING) return;
  t->seen |= 1ull << current(t);
  int values = 0;
  EACH(n) { if (!t->shard[n].isRead) return; values = values * 4 + t->shard[n].read; }
  if (!(t->seen >> values & 1)) violated("a read returns values that were never current together");
  t->phase = OVER;
}

static bool wanted(const State *s, Step what, int fault) { (void)s; (void)fault; return what.kind == PROGRESS; }
static bool healed(const State *s, int fault) {
  (void)fault;
  EACH(n) if (s->shard[n].step != EXECUTED) return false;
  return s->phase == OVER;
}

static u64 fingerprint(const State *s) {
  u64 h = mix(s->seen, s->phase * 8 + s->writes);
  EACH(n) { u64 word = 0; memcpy(&word, &s->shard[n], sizeof(Shard)); h = mix(h + n, word); }
  return h;
}

static void show(const State *s) {
  printf("      ");
  EACH(n) {
    const Shard *x = &s->shard[n];
    printf(" %d: value %d%s%s", n, x->value, x->step == LOCKED ? ", locked" : "", x->isChanged ? ", changed" : "");
    printf(x->isRead ? ", read as %d;" : ";", x->read);
  }
  printf("\n");
}
int main(int count, char **words) {
  for (int i = 1; i < count; i++) i += sharedOption(words[i], i + 1 < count ? words[i + 1] : "");
  State s; memset(&s, 0, sizeof s);
  EACH(n) s.shard[n].isChanged = true;
  if (mistake) printf("%s: %s. ", mistakes[mistake].id, mistakes[mistake].text);
  printf("%d shards, a pipeline, a read, %d other writes%s%s", SHARDS, WRITES_MAX, heal ? ", always heals" : "", mistake ? "\n" : ": ");
  fflush(stdout);
  return !search(&s, heal ? 0 : -1);
}
