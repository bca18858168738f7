// Transactions that ask for the locks of several shards at once, and never wait for each other in a cycle (T2, wound-wait).
//
// Each shard has one slot. Transaction 0 is the oldest. Each asks for any slots, in any number of rounds, and ends when it
// awaits no reply. An ordinary command that waits is a transaction with one request. Releasing locks needs no lock, so an
// abort is one step here.

enum { TRANSACTIONS = 3, SHARDS = 3 };
typedef unsigned char u8;

typedef struct {
  u8 lock[SHARDS];
  u8 yield[SHARDS];          // the coordinator's request to stop waiting there, in flight
  u8 wound;                  // a participant's report of an older waiter, in flight
  u8 isWounded, isOver;
} Transaction;
typedef struct { Transaction transaction[TRANSACTIONS]; } State;
#include "check.h"

enum { NONE, ASKED, TRIED, WAITING, HELD };   // TRIED: asked for, without the right to wait
enum { PROGRESS, FAULT };
#define EACH(n) for (int n = 0; n < SHARDS; n++)
#define EVERY(i) for (int i = 0; i < TRANSACTIONS; i++)

#define MISTAKES(M) \
  M(T2a, "a transaction overtakes an older one that waits") \
  M(T2b, "a waiter does not wound a younger holder") \
  M(T2c, "a wounded transaction goes on waiting") \
  M(T2d, "a wounded transaction waits in a later round")
#include "options.h"

static int holderOf(const State *s, int n) {
  EVERY(i) if (s->transaction[i].lock[n] == HELD) return i;
  return -1;
}
static bool isFreeFor(const State *s, int i, int n) {
  for (int older = 0; older < i && KEPT(T2a); older++) if (s->transaction[older].lock[n] == WAITING) return false;
  return holderOf(s, n) < 0;
}
// Grants the lock if nobody holds it. Otherwise the transaction starts again, and keeps its age.
static void tryLock(State *t, int i, int n) {
  if (holderOf(t, n) < 0) t->transaction[i].lock[n] = HELD;
  else memset(&t->transaction[i], 0, sizeof(Transaction));
}

static void next(const State *s) {
  State copy, *t = &copy;
  EVERY(i) {
    const Transaction *x = &s->transaction[i]; Transaction *y = &t->transaction[i];
    bool isAwaiting = false;
    if (x->isOver) continue;
    EACH(n) {
      int holder = holderOf(s, n);
      isAwaiting |= x->lock[n] != NONE && x->lock[n] != HELD;
      if (x->lock[n] == NONE) {
        *t = *s; y->lock[n] = x->isWounded && KEPT(T2d) ? TRIED : ASKED;
        step(t, (Step){ FAULT, n }, "transaction %d asks for the lock in shard %d", i, n);
      }
      if (x->lock[n] == ASKED) {
        *t = *s; y->lock[n] = isFreeFor(s, i, n) ? HELD : WAITING;
        if (holder > i && KEPT(T2b)) t->transaction[holder].wound = true;
        step(t, (Step){ PROGRESS, n }, "the request of %d reaches shard %d", i, n);
      }
      if (x->lock[n] == TRIED) {
        *t = *s; tryLock(t, i, n);
        step(t, (Step){ PROGRESS, n }, "the request of the wounded %d reaches shard %d", i, n);
      }
      if (x->lock[n] == WAITING && isFreeFor(s, i, n)) {
        *t = *s; y->lock[n] = HELD;
        step(t, (Step){ PROGRESS, n }, "%d gets the lock in shard %d", i, n);
      }
      // A channel keeps the order of its requests.
      if (x->yield[n] && x->lock[n] != ASKED) {
        *t = *s; y->yield[n] = false; if (x->lock[n] == WAITING) tryLock(t, i, n);
        step(t, (Step){ PROGRESS, n }, "%d stops waiting in shard %d", i, n);
      }
    }
    if (x->wound) {
      *t = *s; y->wound = false; y->isWounded = true;
      EACH(n) y->yield[n] |= KEPT(T2c) && (x->lock[n] == ASKED || x->lock[n] == WAITING);
      step(t, (Step){ PROGRESS }, "the coordinator of %d hears that it is wounded", i);
    }
    if (!isAwaiting) {
      *t = *s; memset(y, 0, sizeof *y); y->isOver = true;
      step(t, (Step){ PROGRESS }, "%d ends, and releases its locks", i);
    }
  }
}

static void settle(State *t) {
  if (t->transaction[0].wound) violated("the oldest transaction is wounded");
  EACH(n) {
    int holders = 0;
    EVERY(i) holders += t->transaction[i].lock[n] == HELD;
    if (holders > 1) violated("two transactions hold one lock");
  }
}

static bool wanted(const State *s, Step what, int fault) { (void)s; (void)fault; return what.kind == PROGRESS; }
static bool healed(const State *s, int fault) {
  (void)fault;
  EVERY(i) if (!s->transaction[i].isOver) return false;
  return true;
}

static u64 fingerprint(const State *s) {
  u64 words[(sizeof *s + 7) / 8] = { 0 }, h = 0;
  memcpy(words, s, sizeof *s);
  for (unsigned i = 0; i < sizeof words / 8; i++) h = mix(h + i, words[i]);
  return h;
}

static void show(const State *s) {
  printf("      ");
  EVERY(i) {
    const Transaction *x = &s->transaction[i];
    printf(" %d%s:", i, x->isOver ? " (over)" : x->isWounded ? " (wounded)" : "");
    EACH(n) printf(" %s", (const char *[]){ "-", "asked", "tried", "waiting", "held" }[x->lock[n]]);
    printf(";");
  }
  printf("\n");
}
int main(int count, char **words) {
  for (int i = 1; i < count; i++) i += sharedOption(words[i], i + 1 < count ? words[i + 1] : "");
  State s; memset(&s, 0, sizeof s);
  if (mistake) printf("%s: %s. ", mistakes[mistake].id, mistakes[mistake].text);
  printf("%d transactions, %d shards%s%s", TRANSACTIONS, SHARDS, heal ? ", always heals" : "", mistake ? "\n" : ": ");
  fflush(stdout);
  return !search(&s, heal ? 0 : -1);
}
