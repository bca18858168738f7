// A slot moves between two shards while both may change their leaders. S1 to S8 are rules of docs/internals/cluster-protocol.md.
//
// What shard.c shows is taken for granted here: of the processes of a shard only the one elected last answers clients, and
// it has every effect that the in-sync set had acknowledged, and perhaps some of the others.
// As there, a step that comes late or never stands for a message that is delayed or lost, and every leader answers all it may.

enum { PROCESSES = 4, EFFECTS_MAX = 4 };   // of each shard: the leader, and the one before it, which may not know
typedef unsigned char u8;

typedef struct {
  u8 life;                   // ENDED, REPLACED: it still runs and believes that it leads, LEADS
  u8 owns;                   // it believes that its shard has the slot
  u8 empty;                  // it holds nothing of the slot
  u8 length, sure;           // effects on the slot, and how many of them its in-sync set has
  u8 log[EFFECTS_MAX];
  u8 from;                   // as a target: the process it copies from, or NOBODY
  u8 newest;                 // it has taken an attempt from the present leader of the other shard
  u8 phase, to;              // as a source: how far it is, and the process that it copies to
  u8 ready, sameTarget;      // the target has said that its in-sync set has everything; it still leads its shard
  u8 flip, flipSource, flipTarget, flipVersion;  // S5: it is under way; each: that comparison would hold
  u8 cancel, cancelVersion;  // S6
} Process;
typedef struct {
  Process process[PROCESSES];                    // 0, 1: shard A; 2, 3: shard B
  u8 owner;                                      // the slot table in etcd. Its version only matters by who knows it: see flipVersion
  u8 seenLength, seen[EFFECTS_MAX], dropped;     // as in shard.c
  u8 cached[2];                                  // only with a mistake: what a shard last heard of the slot table
} State;
#include "check.h"

enum { ENDED, REPLACED, LEADS };
enum { IDLE, COPYING, PAUSED, ASKED };
enum { NOBODY = PROCESSES };
enum { WRITE, COMMIT, START, RECEIVE, PAUSE, REPORT, ASK, ABORT, CANCEL, EXECUTE, LEARN, ELECT, WATCH };

static int effects = 2;
#define EACH(p) for (int p = 0; p < PROCESSES; p++)
#define SHARD(p) ((p) >> 1)
#define HAS(set, n) ((set) >> (n) & 1)

#define MISTAKES(M) \
  M(S1, "a target takes an attempt of a replaced leader after one of its successor") \
  M(S2, "the target says it has everything before its in-sync set has") \
  M(S3, "the source goes on writing while the target reports") \
  M(S4, "the source goes on answering reads after it has asked") \
  M(S5a, "the flip does not compare the source's epoch") \
  M(S5b, "the flip does not compare the target's epoch") \
  M(S5c, "the flip compares the owner and not the version") \
  M(S6, "the source resumes when its request gets no answer") \
  M(S7, "a new leader trusts the slot table that it had before") \
  M(S8, "a target answers as soon as it has everything")
#include "options.h"

static const char *name(int p, const State *s) {
  static char text[4][20]; static int i; i = (i + 1) % 4;
  snprintf(text[i], 20, "%s%c", s->process[p].life == REPLACED ? "the old leader of " : "", "AB"[SHARD(p)]);
  return text[i];
}
static int leaderOf(const State *s, int shard) { return s->process[2 * shard].life == LEADS ? 2 * shard : 2 * shard + 1; }

static void clearSlot(Process *x) { x->empty = 1; x->length = x->sure = 0; memset(x->log, 0, sizeof x->log); }
static void stopCopying(State *s, int p) {       // nothing that comes from this attempt is taken any more: S1
  Process *x = &s->process[p];
  EACH(q) if (s->process[q].from == p) s->process[q].from = NOBODY;
  x->phase = IDLE; x->to = NOBODY; x->ready = x->sameTarget = 0;
}
static void newVersion(State *s) { EACH(p) s->process[p].flipVersion = s->process[p].cancelVersion = 0; }
static bool flipHolds(const State *s, int p) {   // S5
  const Process *x = &s->process[p];
  return (x->flipSource || !KEPT(S5a)) && (x->flipTarget || !KEPT(S5b)) && (KEPT(S5c) ? x->flipVersion : s->owner == SHARD(p));
}
// p reads the slot table
static void learn(State *s, int p) {
  Process *x = &s->process[p];
  if (s->owner == SHARD(p)) { x->owns = 1; x->from = NOBODY; if (x->phase == ASKED) stopCopying(s, p); }
  else { stopCopying(s, p); x->owns = 0; if (x->from == NOBODY) clearSlot(x); }
}

// ---------------------------------------------------------------- everything that can happen
static void next(const State *s) {
  State copy, *t = &copy;
  EACH(p) if (s->process[p].life) {
    const Process *x = &s->process[p]; Process *y = &t->process[p];

    if (x->owns && x->length < effects && (x->phase <= COPYING || (x->phase == PAUSED && !KEPT(S3)))) {
      *t = *s;
      int e = 0; bool taken = true;              // a name that no other write at this offset has
      while (taken) {
        e++; taken = s->seenLength > x->length && s->seen[x->length] == e;
        EACH(q) if (s->process[q].length > x->length && s->process[q].log[x->length] == e) taken = true;
      }
      y->log[y->length++] = e;
      step(t, (Step){ WRITE, p }, "%s executes write %d%c", name(p, s), s->dropped + x->length, 'a' + e - 1);
    }
    if (x->life == LEADS && x->sure < x->length) {
      *t = *s; y->sure++;
      step(t, (Step){ COMMIT, p }, "the in-sync set of %s has write %d", name(p, s), s->dropped + x->sure);
    }

    // S1: the source begins an attempt with the process that it takes for the leader of the other shard.
    if (x->owns && x->phase == IDLE) EACH(q) {
      const Process *z = &s->process[q];
      if (SHARD(q) == SHARD(p) || !z->life || z->owns || z->phase != IDLE) continue;
      if (x->life == REPLACED && z->newest && KEPT(S1)) continue;
      *t = *s; stopCopying(t, p); t->process[q].newest = x->life == LEADS;
      y->phase = COPYING; y->to = q; t->process[q].from = p; clearSlot(&t->process[q]); t->process[q].empty = 0;
      step(t, (Step){ START, p, q }, "%s begins to copy the slot to %s", name(p, s), name(q, s));
    }
    if (x->from != NOBODY && x->length < s->process[x->from].length) {
      *t = *s; y->log[y->length++] = s->process[x->from].log[x->length];
      step(t, (Step){ RECEIVE, p }, "%s receives write %d", name(p, s), s->dropped + x->length);
    }
    if (x->phase == COPYING) {
      *t = *s; y->phase = PAUSED;
      step(t, (Step){ PAUSE, p }, "%s pauses writes to the slot", name(p, s));
    }
    if (x->phase == PAUSED && !x->ready && x->to != NOBODY) {                            // S2
      const Process *z = &s->process[x->to];
      if (z->from == p && z->length == x->length && (z->sure == z->length || !KEPT(S2))) {
        *t = *s; y->ready = 1; y->sameTarget = z->life == LEADS;
        if (!KEPT(S8)) t->process[x->to].owns = 1;
        step(t, (Step){ REPORT, p }, "%s hears that %s has everything", name(p, s), name(x->to, s));
      }
    }
    if (x->phase == PAUSED && x->ready) {                                                 // S4, S5
      *t = *s; y->phase = ASKED; y->flip = 1; y->flipVersion = 1; y->flipSource = x->life == LEADS; y->flipTarget = x->sameTarget;
      step(t, (Step){ ASK, p }, "%s asks etcd to give the slot to the other shard", name(p, s));
    }
    if (x->phase == COPYING || x->phase == PAUSED) {
      *t = *s; stopCopying(t, p);
      step(t, (Step){ ABORT, p }, "%s gives up before it has asked, and resumes", name(p, s));
    }
    if (x->phase == ASKED && !KEPT(S6)) {
      *t = *s; stopCopying(t, p);
      step(t, (Step){ ABORT, p }, "%s gets no answer, and resumes", name(p, s));
    }
    if (x->phase == ASKED && !x->cancel && x->flipVersion) {                              // S6
      *t = *s; y->cancel = 1; y->cancelVersion = x->flipVersion;
      step(t, (Step){ CANCEL, p }, "%s asks etcd to cancel", name(p, s));
    }

    // etcd
    if (x->flip && flipHolds(s, p)) {
      *t = *s; newVersion(t); t->owner = !SHARD(p);
      step(t, (Step){ EXECUTE, p }, "etcd gives the slot to %c", "BA"[SHARD(p)]);
    }
    if (x->cancel && x->cancelVersion) {
      *t = *s; newVersion(t);
      step(t, (Step){ EXECUTE, p }, "etcd executes the cancellation of %s", name(p, s));
    }
    bool outcome = x->phase == ASKED && !x->flipVersion;
    if (x->owns != (s->owner == SHARD(p)) || outcome) {
      *t = *s; learn(t, p);
      step(t, (Step){ LEARN, p }, "%s reads the slot table", name(p, s));
    }
    if (x->life == REPLACED) {
      *t = *s; stopCopying(t, p); clearSlot(y); y->life = ENDED; y->owns = 0; y->from = NOBODY;
      EACH(q) if (t->process[q].to == p) t->process[q].to = NOBODY;
      step(t, (Step){ LEARN, p }, "%s ends", name(p, s));
    }
  }

  // A shard elects another leader. (There are two processes a shard here, so the one before has to end first.)
  for (int shard = 0; shard < 2; shard++) {
    int old = leaderOf(s, shard), p = old ^ 1;
    const Process *o = &s->process[old];
    if (s->process[p].life) continue;
    for (int kept = o->sure; kept <= o->length; kept++) {
      *t = *s; Process *y = &t->process[p];
      *y = (Process){ .life = LEADS, .empty = o->empty, .length = kept, .sure = o->sure, .from = NOBODY, .to = NOBODY };
      memcpy(y->log, o->log, kept);
      t->process[old].life = REPLACED;
      EACH(q) {
        Process *z = &t->process[q];
        if (SHARD(q) == shard) z->flipSource = 0; else z->flipTarget = z->sameTarget = z->newest = 0;
      }
      if (KEPT(S7)) learn(t, p); else y->owns = s->cached[shard] == shard;
      step(t, (Step){ ELECT, p }, "%c elects a new leader, which has %d of %d writes", "AB"[shard], kept, o->length);
    }
    if (!KEPT(S7) && s->cached[shard] != s->owner) {
      *t = *s; t->cached[shard] = s->owner;
      step(t, (Step){ WATCH, shard }, "the replicas of %c hear of the slot table", "AB"[shard]);
    }
  }
}

// ---------------------------------------------------------------- after each step
static void settle(State *t) {
  // A request that can never be executed any more is gone.
  EACH(p) {
    Process *x = &t->process[p];
    if (x->flip && !mistake && !flipHolds(t, p)) x->flip = x->flipSource = x->flipTarget = 0;
    if (x->cancel && !x->cancelVersion) x->cancel = 0;
  }
  int answering = 0;
  for (int i = 0; i < 4; i++) {                  // twice each: one shard's answer may contradict the other's
    const Process *x = &t->process[leaderOf(t, i % 2)];
    if (!x->owns || (x->phase == ASKED && KEPT(S4))) continue;
    answering++;
    int least = x->sure < t->seenLength ? x->sure : t->seenLength;
    if (memcmp(x->log, t->seen, least)) violated("an acknowledged write is gone, and another stands in its place");
    if (x->sure == x->length && x->sure < t->seenLength) violated("a read misses an acknowledged write");
    if (x->sure > t->seenLength) t->seenLength = x->sure, memcpy(t->seen, x->log, x->sure);
  }
  if (answering > 2 && !mistake) violated("both shards answer for the slot");
  // What all have that have anything, and clients have seen, is left out.
  while (t->seenLength) {
    EACH(p) if (t->process[p].life && !t->process[p].empty && (!t->process[p].sure || t->process[p].log[0] != t->seen[0])) return;
    EACH(p) if (t->process[p].life && !t->process[p].empty) {
      Process *x = &t->process[p];
      memmove(x->log, x->log + 1, EFFECTS_MAX - 1); x->log[EFFECTS_MAX - 1] = 0; x->length--; x->sure--;
    }
    memmove(t->seen, t->seen + 1, EFFECTS_MAX - 1); t->seen[EFFECTS_MAX - 1] = 0; t->seenLength--; t->dropped++;
  }
}

// ---------------------------------------------------------------- when nothing goes wrong any more
// With no more leader changes, the move ends one way or the other, and one shard answers.
static bool wanted(const State *s, Step what, int fault) {
  (void)s; (void)fault;
  return what.kind != WRITE && what.kind != START && what.kind != ELECT && what.kind != WATCH;
}
static bool healed(const State *s, int fault) {
  (void)fault;
  const Process *x = &s->process[leaderOf(s, s->owner)], *z = &s->process[leaderOf(s, !s->owner)];
  return x->owns && x->phase == IDLE && x->sure == x->length && !z->owns && !x->flip && !z->flip;
}

// ---------------------------------------------------------------- states that are the same but for names
static u64 fingerprint(const State *s) {
  u64 least = ~0ull;
  for (int swap = 0; swap < 2; swap++) {         // which shard is called A does not matter
    int order[PROCESSES + 1], place[PROCESSES + 1];
    for (int i = 0; i < 2; i++) { int l = leaderOf(s, i ^ swap); order[2 * i] = l; order[2 * i + 1] = l ^ 1; }
    EACH(i) place[order[i]] = i;
    place[NOBODY] = NOBODY;
    u8 names[EFFECTS_MAX][PROCESSES + 2], count[EFFECTS_MAX] = { 0 };
#define EFFECT(i, e) ({ int c = 0; while (c < count[i] && names[i][c] != (e)) c++; if (c == count[i]) names[i][count[i]++] = (e); (u64)c; })
    u64 h = mix((s->owner ^ swap) | s->seenLength << 4 | (mistake ? (s->cached[swap] ^ swap) << 8 | (s->cached[!swap] ^ swap) << 9 : 0), 1);
    for (int i = 0; i < s->seenLength; i++) EFFECT(i, s->seen[i]);
    EACH(i) {
      const Process *x = &s->process[order[i]]; u64 log = 0;
      for (int j = 0; j < x->length; j++) log |= EFFECT(j, x->log[j]) << 8 * j;
      h = mix(h, log | (u64)x->life << 32 | (u64)x->owns << 34 | (u64)x->empty << 35 | (u64)x->length << 36 | (u64)x->sure << 39 | (u64)place[x->from] << 42 | (u64)place[x->to] << 45
        | (u64)x->phase << 48 | (u64)x->ready << 50 | (u64)x->sameTarget << 51 | (u64)x->flip << 52 | (u64)x->flipSource << 53 | (u64)x->flipTarget << 54 | (u64)x->flipVersion << 55 | (u64)x->cancel << 56 | (u64)x->cancelVersion << 57 | (u64)x->newest << 58);
    }
    if (h < least) least = h;
  }
  return least;
}
// ---------------------------------------------------------------- printing, options
static void show(const State *s) {                // each write: offset, and a letter that tells writes at one offset apart
  printf("       etcd: the slot belongs to %c; clients have seen [", "AB"[s->owner]);
  for (int i = 0; i < s->seenLength; i++) printf("%s%d%c", i ? " " : "", s->dropped + i, 'a' + s->seen[i] - 1);
  printf("]\n      ");
  EACH(p) {
    const Process *x = &s->process[p];
    if (!x->life) continue;
    printf(" %s: %s%s", name(p, s), x->owns ? "owns it" : "does not own it", (const char *[]){ "", ", copies it", ", paused", ", has asked" }[x->phase]);
    if (!x->empty) { printf(" ["); for (int i = 0; i < x->length; i++) printf("%s%d%c", i ? " " : "", s->dropped + i, 'a' + x->log[i] - 1); printf("]"); if (x->sure < x->length) printf(" (in-sync set: %d)", x->sure); }
    printf(";");
  }
  printf("\n");
}
int main(int count, char **words) {
  for (int i = 1; i < count; i++) {
    const char *w = words[i], *v = i + 1 < count ? words[i + 1] : "";
    if (!strcmp(w, "--effects")) effects = atoi(v), i++;
    else i += sharedOption(w, v);
  }
  State s; memset(&s, 0, sizeof s);
  EACH(p) s.process[p].from = s.process[p].to = NOBODY, s.process[p].empty = 1;
  s.process[0].life = s.process[2].life = LEADS; s.process[0].owns = 1; s.process[0].empty = 0;
  if (mistake) printf("%s: %s. ", mistakes[mistake].id, mistakes[mistake].text);
  printf("a slot between two shards, %d effects%s%s", effects, heal ? ", always ends" : "", mistake ? "\n" : ": ");
  fflush(stdout);
  return !search(&s, heal ? 0 : -1);
}
