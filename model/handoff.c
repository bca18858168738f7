// A slot moves between shards while the store may lose any change. S9 to S11 are rules of docs/internals/cluster-protocol.md.
//
// What the other models show is taken for granted here. A shard is one leader at a time, with data and a journal that
// survive its elections and every loss of the store (shard.c, recovery.c). A target that reports has everything (move.c).
// A document is a generation of the slot: a node keeps the highest that it has read, and a new leader may know any.

enum { SHARDS_MAX = 3, GENERATIONS_MAX = 6 };
typedef unsigned char u8;

typedef struct {
  u8 data, journal;          // of the shard: what it holds of the slot; the generation with which it last gave the slot away
  u8 known;                  // the rest is its leader's: the generation in its document
  u8 phase, to;              // as a source
  u8 from;                   // as a target: the shard whose attempt it has taken; or OVER, GHOST, NOBODY
  u8 removal, asked;         // S11: how far the removal of its keys is, and whom it has asked
} Shard;
typedef struct {
  Shard shard[SHARDS_MAX];
  u8 store;                                      // the generation in the store's document
  u8 latest, owner[GENERATIONS_MAX];             // every generation so far
} State;
#include "check.h"

enum { EMPTY, STALE, COMPLETE };
enum { IDLE, COPYING, REPORTED, ASKED };
enum { OVER = SHARDS_MAX, GHOST, NOBODY };       // OVER: its source has ended it; GHOST: a replaced leader sends old keys
enum { DONE, WANTED, ALLOWED };
enum { WRITE, START, REPORT, ASK, ABORT, RECORD, APPLY, READ, DROP, ALLOW, REMOVE, ELECT, LOSE };

static int shards = 3, movesMax = 3;
#define EACH(n) for (int n = 0; n < shards; n++)
#define NAME(n) ("ABC"[n])

#define MISTAKES(M) \
  M(S9, "a node takes the owner from whatever document the store has") \
  M(S10a, "the source changes the document without its journal") \
  M(S10b, "a leader answers for a slot before the document has what its journal says") \
  M(S11a, "a shard deletes keys of another's slot without asking") \
  M(S11b, "the owner allows that while its attempt may still be completed") \
  M(S11c, "permission to delete outlasts the start of a new attempt")
#include "options.h"

static int ownerFor(const State *s, int n) { return s->owner[s->shard[n].known]; }
static bool owns(const State *s, int n) {
  return ownerFor(s, n) == n && (s->shard[n].journal <= s->shard[n].known || !KEPT(S10b));
}
static bool answers(const State *s, int n) { return owns(s, n) && s->shard[n].phase != ASKED; }   // S4

static void endAttempt(State *t, int n) {
  EACH(m) if (t->shard[m].from == n) t->shard[m].from = OVER;
  t->shard[n].phase = IDLE; t->shard[n].to = NOBODY;
}
static void wantRemoval(Shard *y) { y->removal = KEPT(S11a) ? WANTED : ALLOWED; y->asked = 0; }
static void take(State *t, int n, int from) {
  Shard *y = &t->shard[n];
  y->from = from;
  if (!KEPT(S11c) && y->removal == ALLOWED) y->asked = 1;       // it is carried out at some later time
  else wantRemoval(y);
}

// ---------------------------------------------------------------- everything that can happen
static void next(const State *s) {
  State copy, *t = &copy;
  EACH(n) {
    const Shard *x = &s->shard[n]; Shard *y = &t->shard[n];
    int owner = ownerFor(s, n);
    bool isClear = x->removal == DONE || x->asked;

    if (answers(s, n) && x->phase <= COPYING) {
      *t = *s;
      EACH(m) if (m != n && t->shard[m].data == COMPLETE) t->shard[m].data = STALE;
      if (memcmp(t, s, sizeof *s)) step(t, (Step){ WRITE, n }, "%c acknowledges a write", NAME(n));
    }

    // As a source.
    if (owns(s, n) && x->phase == IDLE && s->latest < movesMax) EACH(m) if (m != n && ownerFor(s, m) == n) {
      *t = *s; y->phase = COPYING; y->to = m; take(t, m, n);
      step(t, (Step){ START, n, m }, "%c begins to copy the slot to %c", NAME(n), NAME(m));
    }
    if (x->from < OVER && isClear && s->shard[x->from].phase == COPYING) {
      *t = *s; y->data = s->shard[x->from].data; t->shard[x->from].phase = REPORTED;
      step(t, (Step){ REPORT, n }, "%c pauses, and hears that %c has everything", NAME(x->from), NAME(n));
    }
    if (x->phase == COPYING || x->phase == REPORTED) {
      *t = *s; endAttempt(t, n);
      step(t, (Step){ ABORT, n }, "%c gives the attempt up", NAME(n));
    }
    if (x->phase == REPORTED) {                  // whoever leads the target by now: a rolled back store may not say
      *t = *s; y->phase = ASKED;
      step(t, (Step){ ASK, n }, "%c asks for the move to be written to its journal", NAME(n));
    }
    if (x->phase == ASKED && x->journal <= x->known) {                                      // S10a
      *t = *s;
      if (x->known < s->latest) { if (s->owner[x->known + 1] != x->to) violated("the slot is given away twice"); }
      else t->owner[++t->latest] = x->to;
      if (KEPT(S10a)) y->journal = x->known + 1; else t->store = y->known = x->known + 1, endAttempt(t, n);
      step(t, (Step){ RECORD, n }, "the %s of %c gives the slot to %c", KEPT(S10a) ? "journal" : "request", NAME(n), NAME(x->to));
    }
    if (x->journal > x->known && x->journal > s->store) {                                   // S10b
      *t = *s; t->store = x->journal;
      step(t, (Step){ APPLY, n }, "%c applies its journal to the document", NAME(n));
    }

    // S9: the higher generation wins.
    if (x->known > s->store && KEPT(S9)) {
      *t = *s; t->store = x->known;
      step(t, (Step){ READ, n }, "%c puts its document back", NAME(n));
    } else if (x->known != s->store) {
      *t = *s; y->known = s->store;
      if (ownerFor(t, n) == n) y->from = NOBODY, y->removal = DONE, y->asked = 0;
      else if (owner == n) {
        endAttempt(t, n); wantRemoval(y);
        if (x->phase == ASKED) y->removal = ALLOWED;             // keys that this leader has given away need no permission
      }
      step(t, (Step){ READ, n }, "%c reads the document", NAME(n));
    }

    // As a target. S1 leaves the attempt of a replaced leader possible until one of its successor is taken.
    if (owner != n && x->from == NOBODY) {
      *t = *s; take(t, n, GHOST);
      step(t, (Step){ START, n }, "%c takes an attempt of a replaced leader", NAME(n));
    }
    if (x->from == GHOST && isClear && x->data != STALE) {
      *t = *s; y->data = STALE;
      step(t, (Step){ WRITE, n }, "%c receives old keys from a replaced leader", NAME(n));
    }
    if (x->from != NOBODY) {
      *t = *s; y->from = NOBODY; wantRemoval(y);
      step(t, (Step){ DROP, n }, "%c gives the attempt up", NAME(n));
    }
    if (x->removal == WANTED && owns(s, owner)) {                                           // S11
      const Shard *z = &s->shard[owner];
      bool isOpen = z->to == n && x->from != owner;
      if (!isOpen || !KEPT(S11b)) {
        *t = *s; y->removal = ALLOWED;
        step(t, (Step){ ALLOW, n }, "%c allows %c to delete its keys of the slot", NAME(owner), NAME(n));
      }
    }
    if (x->removal == ALLOWED) {
      *t = *s; y->data = EMPTY; y->removal = DONE; y->asked = 0;
      step(t, (Step){ REMOVE, n }, "%c deletes its keys of the slot", NAME(n));
    }

    for (int known = 0; known <= s->latest; known++) {
      // A generation reaches others through the store only.
      if (known == s->latest && known > s->store && !({ bool any = false; EACH(m) any |= s->shard[m].known == known; any; })) continue;
      *t = *s; endAttempt(t, n); y->known = known; y->from = NOBODY; y->removal = DONE; y->asked = 0;
      if (ownerFor(t, n) != n) wantRemoval(y);
      step(t, (Step){ ELECT, n }, "%c elects a leader whose document has generation %d", NAME(n), known);
    }
  }
  for (int g = 0; g < s->store; g++) {
    *t = *s; t->store = g;
    step(t, (Step){ LOSE }, "the store is rolled back to generation %d", g);
  }
}

// ---------------------------------------------------------------- after each step
static void settle(State *t) {
  int answering = 0;
  EACH(n) if (answers(t, n)) {
    answering++;
    if (t->shard[n].data != COMPLETE) violated("a read misses an acknowledged write");
  }
  if (answering > 1) violated("two shards answer for the slot");
}

// ---------------------------------------------------------------- when nothing goes wrong any more
// The move ends one way or the other, all agree on the owner, it answers, and the others have deleted their keys.
static bool wanted(const State *s, Step what, int fault) {
  (void)fault;
  if (what.kind == DROP) return s->shard[what.node].from >= OVER;
  return what.kind != WRITE && what.kind != START && what.kind != ELECT && what.kind != LOSE;
}
static bool healed(const State *s, int fault) {
  (void)fault;
  EACH(n) if (s->shard[n].known != s->latest || s->shard[n].removal != DONE) return false;
  return answers(s, s->owner[s->latest]);
}

static u64 fingerprint(const State *s) {
  u64 words[(sizeof *s + 7) / 8] = { 0 }, h = 0;
  memcpy(words, s, sizeof *s);
  for (unsigned i = 0; i < sizeof words / 8; i++) h = mix(h + i, words[i]);
  return h;
}

// ---------------------------------------------------------------- printing, options
static void show(const State *s) {                // each document: generation and owner
  printf("       etcd: %d%c", s->store, NAME(s->owner[s->store]));
  EACH(n) {
    const Shard *x = &s->shard[n];
    printf("; %c knows %d%c, has %s keys", NAME(n), x->known, NAME(ownerFor(s, n)), (const char *[]){ "no", "stale", "all" }[x->data]);
    if (x->journal) printf(", journal %d%c", x->journal, NAME(s->owner[x->journal]));
  }
  printf("\n");
}
int main(int count, char **words) {
  for (int i = 1; i < count; i++) {
    const char *w = words[i], *v = i + 1 < count ? words[i + 1] : "";
    if (!strcmp(w, "--shards")) shards = atoi(v), i++;
    else if (!strcmp(w, "--moves")) movesMax = atoi(v), i++;
    else i += sharedOption(w, v);
  }
  if (shards < 2 || shards > SHARDS_MAX || movesMax >= GENERATIONS_MAX) { puts("out of range"); return 2; }
  State s; memset(&s, 0, sizeof s);
  EACH(n) s.shard[n].from = s.shard[n].to = NOBODY;
  s.shard[0].data = COMPLETE;
  if (mistake) printf("%s: %s. ", mistakes[mistake].id, mistakes[mistake].text);
  printf("%d shards, %d moves, any losses of the store%s%s", shards, movesMax, heal ? ", always heals" : "", mistake ? "\n" : ": ");
  fflush(stdout);
  return !search(&s, heal ? 0 : -1);
}
