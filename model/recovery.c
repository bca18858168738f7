// A shard whose store is wiped, or rolled back to any record that it ever held. R25 to R29 are rules of docs/internals/cluster-protocol.md.
//
// What shard.c shows is taken for granted here, so a log is one bit: whether the copy has every acknowledged write.
// As there, a step that comes late or never stands for a lost message or a stall, and a promise ends when its giver stands.
// A request is executed at once or not at all, and its sender learns the outcome at any later time, or never.

enum { NODES_MAX = 3, HISTORY_MAX = 8 };
typedef unsigned char u8;

typedef struct {
  u8 epoch, version;         // epoch 0: there is no record
  u8 leader, inSync;
  u8 restored;               // 0, or the number of the write that put it back
  u8 journal;                // R29: it has the entry
} Record;
typedef struct {
  Record known;              // on disk: the newest record that it has read
  u8 asked;                  // on disk: it has asked for a change of that record that gives another node a say
  u8 accepted, complete;     // on disk: the highest epoch; the copy has every acknowledged write
  u8 leads, elected;         // elected: the epoch of a record, perhaps unread, that names this process
  u8 promised;               // nodes that follow it, and whose promise holds
  Record request;            // epoch 0: none
  u8 absent;                 // R27: it was away, and has not checked the record since
  u8 answered, askers;       // nodes that have vouched for the record; those of them with `asked`
  u8 confirmed;              // R26: the restored record that it knows is the newest
} Node;
typedef struct {
  Record store, history[HISTORY_MAX];
  Node node[NODES_MAX];
  u8 changes, losses, restores, restarts;
  u8 entry;                  // R29: what has become of the one entry that a leader asks to add to the journal
} State;
#include "check.h"

enum { WRITE, FOLLOW, READ, STAND, REMOVE, ADD, HANDOVER, CONFIRM, REPEAT, RESTART, OUTAGE, LOSE, NOTE, APPLY };
enum { UNASKED, OPEN, APPLIED, VOID };

static int nodes = 3, changesMax = 3, lossesMax = 1, restartsMax = 0;
static bool hasJournal = false;
#define EACH(n) for (int n = 0; n < nodes; n++)
#define BIT(n) (1 << (n))
#define HAS(set, n) ((set) >> (n) & 1)
#define ALL (BIT(nodes) - 1)
#define NAME(n) ("ABC"[n])

#define MISTAKES(M) \
  M(R25, "a node takes whatever record the store has") \
  M(R26a, "a restored record elects at once") \
  M(R26b, "a leader removes members from a restored record at once") \
  M(R27a, "a node that was away trusts the record") \
  M(R27b, "a node forgets that it has asked for a change") \
  M(R27c, "a candidate that restarts follows the old leader at once") \
  M(R27d, "a node that runs trusts the record after a long time without the store") \
  M(R28, "a restored record is taken as the refusal of a request") \
  M(R29, "a leader applies an entry that it has only asked for")
#include "options.h"

// ---------------------------------------------------------------- what a node concludes
static int rank(Record r) { return r.epoch << 8 | r.version; }                            // R25
static bool same(Record a, Record b) { return !memcmp(&a, &b, sizeof a); }
static bool handsOver(const Node *x) { return x->request.epoch > x->known.epoch; }
// R8, R11, R21
static bool mayAnswer(const Node *x, int n) {
  return x->leads && !handsOver(x) && !((x->known.inSync | x->request.inSync) & ~BIT(n) & ~x->promised);
}
static bool inDoubt(const Node *x) {
  return x->absent || x->accepted > x->known.epoch || (x->known.restored && !x->confirmed && KEPT((x->leads ? R26b : R26a)));
}

// ---------------------------------------------------------------- what changes together
static void stepDown(Node *x) { x->leads = x->promised = 0; x->request = (Record){ 0 }; }
static void missStore(Node *x) { if (KEPT(R27d)) x->absent = 1, x->answered = x->askers = 0; }
static void learn(State *t, int n) {
  Node *x = &t->node[n]; Record r = t->store;
  if (rank(r) > rank(x->known) || !KEPT(R28)) x->request = (Record){ 0 };
  if (rank(r) > rank(x->known)) x->asked = 0;
  if (r.restored || x->known.restored) x->answered = x->askers = x->confirmed = 0;
  x->known = r;
  if (x->leads && r.epoch != x->accepted) stepDown(x);
  if (r.leader == n && r.epoch == x->elected && r.epoch > x->accepted) stepDown(x), x->leads = 1, x->accepted = r.epoch;
}
static void execute(State *t, int n) {           // the store compares the whole record
  Record r = t->node[n].request;
  if (!same(t->store, t->node[n].known)) return;
  t->store = r;
  if (!r.version) t->node[r.leader].elected = r.epoch;
  if (mode != HEAL) t->history[++t->changes] = r;
}
static void ask(State *t, int n, int leader, int inSync, bool isElection) {
  Node *x = &t->node[n];
  x->request = (Record){ x->known.epoch + isElection, isElection ? 0 : x->known.version + 1, leader, inSync, 0, x->known.journal };
  if ((inSync & ~x->known.inSync || (isElection && inSync != BIT(n))) && KEPT(R27b)) x->asked = 1;
  execute(t, n);
}
// A change that was lost before any node read it does not come back with a later snapshot.
static void prune(State *t) {
  int newest = rank(t->store);
  EACH(n) if (rank(t->node[n].known) > newest) newest = rank(t->node[n].known);
  for (int i = 0; i <= t->changes; i++) if (rank(t->history[i]) > newest) t->history[i] = (Record){ 0 };
}

// ---------------------------------------------------------------- everything that can happen
static void next(const State *s) {
  State copy, *t = &copy;
  bool mayChange = s->changes < changesMax || mode == HEAL;
  EACH(n) {
    const Node *x = &s->node[n]; Node *y = &t->node[n];

    if (mayAnswer(x, n)) {
      *t = *s;
      EACH(m) if (m != n && !HAS(x->known.inSync | x->request.inSync, m)) t->node[m].complete = 0, y->promised &= ~BIT(m);
      step(t, (Step){ WRITE, n }, "%c acknowledges a write", NAME(n));
    }
    EACH(l) {
      const Node *L = &s->node[l];
      if (l == n || !L->leads || HAS(L->promised, n) || L->accepted < x->accepted) continue;   // R4a
      if (L->accepted == x->accepted && (x->leads || x->request.epoch)) continue;              // R17
      if (L->accepted < x->request.epoch || L->accepted < x->known.epoch) continue;
      if (L->accepted <= x->known.epoch && x->asked && inDoubt(x) && KEPT(R27c)) continue;
      if (x->complete && !L->complete && HAS(L->known.inSync, n)) continue;                    // R6
      *t = *s; stepDown(y); y->accepted = L->accepted; y->complete = L->complete; t->node[l].promised |= BIT(n);
      step(t, (Step){ FOLLOW, n, l }, "%c follows %c", NAME(n), NAME(l));
    }

    // n reads the store. R25: the newer record wins.
    if (!same(s->store, x->known)) {
      bool older = rank(s->store) < rank(x->known) || (rank(s->store) == rank(x->known) && !s->store.restored);
      *t = *s;
      if (older && (KEPT(R25) || !s->store.epoch)) {
        t->store = x->known; t->store.restored = ++t->restores;
        step(t, (Step){ READ, n }, "%c puts its record back", NAME(n));
      } else {
        learn(t, n);
        step(t, (Step){ READ, n }, "%c reads the record", NAME(n));
      }
    }

    // R29: the transaction that applies the journal compares the record.
    bool isRecorded = x->known.journal && same(s->store, x->known);
    if (x->leads && s->entry != APPLIED && (isRecorded || (x->request.journal && !KEPT(R29)))) {
      *t = *s; t->entry = APPLIED;
      if (s->entry == VOID) violated("an entry is applied after a leader has answered without it");
      step(t, (Step){ APPLY, n }, "%c applies the entry of the journal", NAME(n));
    }

    if (inDoubt(x) || !mayChange) continue;
    if (x->request.epoch) {                                                               // R13a, R28
      if (!same(s->store, x->known)) continue;
      *t = *s; execute(t, n);
      step(t, (Step){ REPEAT, n }, "%c repeats its request", NAME(n));
    } else if (!x->leads) {
      if (!HAS(x->known.inSync, n)) continue;
      *t = *s; y->accepted = x->known.epoch;
      EACH(l) t->node[l].promised &= ~BIT(n);
      ask(t, n, n, x->known.inSync, true);
      step(t, (Step){ STAND, n }, "%c stands for election", NAME(n));
    } else {
      if (x->known.restored) {
        *t = *s; ask(t, n, n, x->known.inSync, false);
        step(t, (Step){ CONFIRM, n }, "%c asks to clear the mark of the restored record", NAME(n));
      }
      if (hasJournal && s->entry == UNASKED) {
        *t = *s; t->entry = OPEN;
        y->request = (Record){ x->known.epoch, x->known.version + 1, n, x->known.inSync, 0, 1 }; execute(t, n);
        step(t, (Step){ NOTE, n }, "%c asks to add an entry to the journal", NAME(n));
      }
      EACH(r) if (r != n) {
        bool listed = HAS(x->known.inSync, r);
        if (listed || HAS(x->promised, r)) {
          *t = *s; ask(t, n, n, x->known.inSync ^ BIT(r), false);
          step(t, (Step){ listed ? REMOVE : ADD, n, r }, "%c asks to %s %c", NAME(n), listed ? "remove" : "add", NAME(r));
        }
        if (listed && mayAnswer(x, n)) {
          *t = *s; ask(t, n, r, x->known.inSync, true);
          step(t, (Step){ HANDOVER, n, r }, "%c asks to make %c the leader", NAME(n), NAME(r));
        }
      }
    }
  }

  if (!restartsMax || s->restarts < restartsMax) EACH(n) {
    Node *y = &t->node[n];
    *t = *s; t->restarts += !!restartsMax; stepDown(y); y->elected = y->answered = y->askers = y->confirmed = 0; y->absent = KEPT(R27a);
    step(t, (Step){ RESTART, n }, "%c restarts", NAME(n));
  }
  if (s->losses == lossesMax) return;
  // A long outage that loses nothing looks like a rollback to the nodes, and has to heal like one.
  *t = *s; t->losses++; EACH(n) missStore(&t->node[n]);
  step(t, (Step){ OUTAGE }, "the store is away for long");
  *t = *s; t->losses++; t->store = (Record){ 0 }; prune(t);
  step(t, (Step){ LOSE }, "the store is wiped");
  // A node that knows no newer record cannot tell a snapshot from the present, but a restore takes long (R27d).
  for (int i = 0; i < s->changes; i++) if (s->history[i].epoch) {
    *t = *s; t->losses++; t->store = s->history[i]; prune(t);
    EACH(n) if (rank(s->node[n].known) <= rank(t->store)) missStore(&t->node[n]);
    step(t, (Step){ LOSE }, "the store is rolled back");
  }
}

// ---------------------------------------------------------------- after each step
static void settle(State *t) {
  int answering = 0;
  EACH(n) {
    Node *x = &t->node[n];
    // A node in doubt asks the others which record they know. Doubt only forbids steps, so the answers may as well come at once.
    bool hasRead = same(t->store, x->known);
    if (inDoubt(x) && hasRead) EACH(m) if (m != n && !HAS(x->answered, m)) {
      const Node *z = &t->node[m];
      if (x->known.restored ? same(z->known, x->known) : rank(z->known) <= rank(x->known)) x->answered |= BIT(m), x->askers |= z->asked << m;
    }
    int needed = x->known.restored || x->asked || x->askers ? ALL : x->known.inSync;      // R26, R27
    if (mayAnswer(x, n) || (hasRead && !(needed & ~BIT(n) & ~x->answered))) x->absent = 0, x->confirmed = !!x->known.restored;
    if (!inDoubt(x)) x->answered = x->askers = 0;
    if (x->elected <= x->accepted) x->elected = 0;
    if (!mayAnswer(x, n)) continue;
    answering++;
    if (!x->complete) violated("a read misses an acknowledged write");
    if (x->known.journal || x->request.journal) continue;
    if (t->entry == APPLIED) violated("a leader answers without an entry that was applied");
    if (t->entry == OPEN) t->entry = VOID;
  }
  if (answering > 1) violated("two leaders answer");
  if (t->losses == lossesMax) memset(t->history, 0, sizeof t->history);
}

// ---------------------------------------------------------------- when all nodes run and reach each other and the store
static bool wanted(const State *s, Step what, int fault) {
  (void)fault;
  const Node *L = &s->node[s->store.leader];
  bool led = (L->leads && L->accepted == s->store.epoch) || L->elected == s->store.epoch;
  switch (what.kind) {
    case READ: case REPEAT: case CONFIRM: case FOLLOW: return true;
    case STAND: return !led && same(s->store, s->node[what.node].known);
    default: return false;
  }
}
static bool healed(const State *s, int fault) {
  (void)fault;
  return s->store.epoch && !s->store.restored && mayAnswer(&s->node[s->store.leader], s->store.leader);
}

static u64 fingerprint(const State *s) {
  u64 words[(sizeof *s + 7) / 8] = { 0 }, h = 0;
  memcpy(words, s, sizeof *s);
  for (unsigned i = 0; i < sizeof words / 8; i++) h = mix(h + i, words[i]);
  return h;
}

// ---------------------------------------------------------------- printing, options
static void showRecord(Record r) {
  if (!r.epoch) { printf("nothing"); return; }
  printf("%d.%d %c [", r.epoch, r.version, NAME(r.leader));
  EACH(n) if (HAS(r.inSync, n)) putchar(NAME(n));
  printf("]%s%s", r.journal ? " with the entry" : "", r.restored ? " restored" : "");
}
static void show(const State *s) {
  printf("       etcd: "); showRecord(s->store);
  EACH(n) {
    const Node *x = &s->node[n];
    printf("; %c%s%s%s knows ", NAME(n), x->leads ? ", leader," : "", x->complete ? "" : ", stale,", inDoubt(x) ? ", in doubt," : "");
    showRecord(x->known);
  }
  printf("\n");
}
int main(int count, char **words) {
  for (int i = 1; i < count; i++) {
    const char *w = words[i], *v = i + 1 < count ? words[i + 1] : "";
    if (!strcmp(w, "--nodes")) nodes = atoi(v), i++;
    else if (!strcmp(w, "--changes")) changesMax = atoi(v), i++;
    else if (!strcmp(w, "--losses")) lossesMax = atoi(v), i++;
    else if (!strcmp(w, "--restarts")) restartsMax = atoi(v), i++;
    else if (!strcmp(w, "--journal")) hasJournal = true;
    else i += sharedOption(w, v);
  }
  if (nodes < 1 || nodes > NODES_MAX || changesMax >= HISTORY_MAX) { puts("out of range"); return 2; }
  State s; memset(&s, 0, sizeof s);
  s.store = s.history[0] = (Record){ 1, 0, 0, ALL };
  EACH(n) s.node[n] = (Node){ .known = s.store, .accepted = 1, .complete = 1, .leads = !n, .promised = n ? 0 : ALL & ~1 };
  if (mistake) printf("%s: %s. ", mistakes[mistake].id, mistakes[mistake].text);
  printf("%d nodes, %d changes of the record, %d losses of the store%s%s%s", nodes, changesMax, lossesMax, hasJournal ? ", a journal" : "", heal ? ", always heals" : "", mistake ? "\n" : ": ");
  fflush(stdout);
  return !search(&s, heal ? 0 : -1);
}
