// One item of the catalog (C1 to C5 of docs/internals/cluster-protocol.md), in the store and on three nodes.
//
// A value is the number of the change that made it, so a higher one is newer, and 0 is what the files say at first.
// A deletion is a value like any other. Nodes compare only versions. Equal versions are decided for the older value here,
// which is the worst case. A change is assumed to begin while the store or a running node has the last stored one.

enum { NODES = 3 };
typedef unsigned char u8;

typedef struct { u8 version, value; } Entry;
typedef struct {
  Entry entry;
  u8 isDown;
  u8 owes;                   // it has not confirmed the change that is under way
} Node;
typedef struct {
  Node node[NODES];
  Entry store, snapshot, change;
  u8 writer, count, acknowledged;
} State;
#include "check.h"

enum { PROGRESS, FAULT, STEP = 8 };
static int changesMax = 3;
#define EACH(n) for (int n = 0; n < NODES; n++)

#define MISTAKES(M) \
  M(C1a, "a node takes whatever the store has") \
  M(C1b, "nodes do not write back what the store has lost") \
  M(C2, "a node does not keep the entry on disk") \
  M(C3a, "a version is read from a clock") \
  M(C3b, "a node makes a change before it has the entries of the running nodes") \
  M(C4a, "a change is acknowledged before the running nodes have it") \
  M(C4b, "a change through some port gets no version") \
  M(C4c, "a change that changes nothing keeps its entry although a node is away") \
  M(C5, "a change without the store takes a whole step")
#include "options.h"

static bool outranks(Entry a, Entry b) { return a.version != b.version ? a.version > b.version : a.value < b.value; }
static Entry withoutStore(Entry known, int value) { return (Entry){ known.version + (KEPT(C5) ? 1 : STEP), value }; }

static void change(const State *s, int n) {
  State copy, *t = &copy;
  const Node *x = &s->node[n]; Node *y = &t->node[n];
  *t = *s; y->entry = withoutStore(x->entry, ++t->count);
  step(t, (Step){ FAULT, n }, "node %d makes change %d without the store, and replies with an error", n, t->count);
  if (!KEPT(C4b)) {
    *t = *s; y->entry.value = t->acknowledged = ++t->count;
    step(t, (Step){ FAULT, n }, "node %d acknowledges change %d on its direct port", n, t->count);
  }
  // A version's whole steps say which stored change it follows from.
  int newest = s->snapshot.version / STEP, reachable = s->store.version / STEP;
  EACH(m) {
    const Node *other = &s->node[m];
    int steps = other->entry.version / STEP;
    if (steps > newest) newest = steps;
    if (other->isDown) continue;
    if (steps > reachable) reachable = steps;
    if (outranks(other->entry, x->entry) && KEPT(C3b)) return;
  }
  if ((reachable < newest && (KEPT(C5) || s->acknowledged)) || outranks(s->store, x->entry)) return;
  // The command gives the item the value that it has, so all entries with that value stand for this change.
  bool isKnown = x->entry.version && !outranks(x->entry, s->store);
  EACH(m) if (s->node[m].isDown && KEPT(C4c)) isKnown = false;
  // Renumbering would reverse a tie of versions, which the real order decides once and for all.
  EACH(m) if (s->node[m].entry.version == x->entry.version && s->node[m].entry.value != x->entry.value) isKnown = false;
  if (s->snapshot.version == x->entry.version && s->snapshot.value != x->entry.value) isKnown = false;
  if (isKnown) {
    *t = *s; t->writer = n; t->count++;
    EACH(m) if (s->node[m].entry.value == x->entry.value) t->node[m].entry.value = t->count;
    if (s->snapshot.value == x->entry.value) t->snapshot.value = t->count;
    t->store = t->change = y->entry;
    EACH(m) t->node[m].owes = m != n && !s->node[m].isDown;
    step(t, (Step){ FAULT, n }, "node %d keeps the entry for change %d", n, t->count);
  }
  for (int clock = 1; clock <= (KEPT(C3a) ? 1 : 2); clock++) {
    *t = *s; t->writer = n;
    t->store = t->change = (Entry){ KEPT(C3a) ? x->entry.version + STEP : clock * STEP, ++t->count };
    y->entry = t->change;
    EACH(m) t->node[m].owes = m != n && !s->node[m].isDown;
    step(t, (Step){ FAULT, n }, "node %d writes change %d to the store", n, t->count);
  }
}

static void next(const State *s) {
  State copy, *t = &copy;
  bool isOwed = false;
  EACH(n) {
    const Node *x = &s->node[n]; Node *y = &t->node[n];
    isOwed |= x->owes;
    if (x->isDown) {
      *t = *s; y->isDown = false;
      step(t, (Step){ PROGRESS, n }, "node %d starts", n);
      continue;
    }
    *t = *s; y->isDown = true; y->owes = false;
    if (!KEPT(C2)) y->entry = (Entry){ 0 };
    if (s->writer == n) { t->change = (Entry){ 0 }; t->writer = 0; EACH(m) t->node[m].owes = false; }
    step(t, (Step){ FAULT, n }, "node %d stops", n);
    if (outranks(s->store, x->entry) || (!KEPT(C1a) && outranks(x->entry, s->store))) {
      *t = *s; y->entry = s->store; step(t, (Step){ PROGRESS, n }, "node %d reads the store", n);
    } else if (outranks(x->entry, s->store) && KEPT(C1b)) {
      *t = *s; t->store = x->entry; step(t, (Step){ PROGRESS, n }, "node %d repairs the store", n);
    }
    EACH(m) if (!s->node[m].isDown && outranks(s->node[m].entry, x->entry)) {
      *t = *s; y->entry = s->node[m].entry; step(t, (Step){ PROGRESS, n, m }, "node %d pulls from node %d", n, m);
    }
    if (x->owes && !outranks(s->change, x->entry)) {
      *t = *s; y->owes = false; step(t, (Step){ PROGRESS, n }, "node %d confirms", n);
    }
    if (!s->change.version && s->count < changesMax) change(s, n);
  }
  if (s->change.version && (!isOwed || !KEPT(C4a))) {
    *t = *s; t->acknowledged = s->change.value; t->change = (Entry){ 0 }; t->writer = 0;
    step(t, (Step){ PROGRESS }, "change %d is acknowledged", t->acknowledged);
  }
  *t = *s; t->snapshot = s->store; step(t, (Step){ FAULT }, "the store is backed up");
  *t = *s; t->store = s->snapshot; step(t, (Step){ FAULT }, "the store is restored");
  *t = *s; t->store = (Entry){ 0 }; step(t, (Step){ FAULT }, "the store is wiped");
}

static void settle(State *t) {
  Entry winner = t->store;
  EACH(n) {
    const Node *x = &t->node[n];
    if (outranks(x->entry, winner)) winner = x->entry;
    if (x->owes && !t->change.version && x->entry.value < t->acknowledged) violated("a running node lacks an acknowledged change");
  }
  if (winner.value < t->acknowledged) violated("an older value wins over an acknowledged change");
}

static bool wanted(const State *s, Step what, int fault) { (void)s; (void)fault; return what.kind == PROGRESS; }
static bool healed(const State *s, int fault) {
  (void)fault;
  EACH(n) if (s->node[n].entry.value != s->store.value) return false;
  return !s->change.version;
}

static u64 fingerprint(const State *s) {
  u64 nodes = 0, rest = 0;
  EACH(n) { u64 word = 0; memcpy(&word, &s->node[n], sizeof(Node)); nodes += mix(mix(word, 1), s->change.version && s->writer == n); }
  memcpy(&rest, &s->store, 3 * sizeof(Entry));
  return mix(mix(nodes, rest), s->count << 8 | s->acknowledged);
}

static void show(const State *s) {
  printf("       store: %d at version %d;", s->store.value, s->store.version);
  EACH(n) printf(" %d: %d at %d%s;", n, s->node[n].entry.value, s->node[n].entry.version, s->node[n].isDown ? ", down" : "");
  printf("\n");
}
int main(int count, char **words) {
  for (int i = 1; i < count; i++) {
    if (!strcmp(words[i], "--changes") && i + 1 < count) changesMax = atoi(words[++i]);
    else i += sharedOption(words[i], i + 1 < count ? words[i + 1] : "");
  }
  State s; memset(&s, 0, sizeof s);
  if (mistake) printf("%s: %s. ", mistakes[mistake].id, mistakes[mistake].text);
  printf("%d nodes, %d changes of an item%s%s", NODES, changesMax, heal ? ", always heals" : "", mistake ? "\n" : ": ");
  fflush(stdout);
  return !search(&s, heal ? 0 : -1);
}
