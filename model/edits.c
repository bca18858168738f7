// One user in the catalog and in the files of two nodes (C6 of docs/internals/cluster-protocol.md).
//
// A value is a set of one permission and two passwords. An edit gives a file any value, so it also stands for a file that is
// rolled back. Commands go straight to the store, which loses nothing: catalog.c has the rules that make it so.
// With --first the user has no entry yet, and the first command builds on the file of its node.

enum { NODES = 2, PERMISSION = 1, PASSWORDS = 6, VALUES = 8, NONE = VALUES };
typedef unsigned char u8;

typedef struct { u8 value, passwords, file, earlier; } Entry;  // with the passwords so far, and the values of the two latest files
typedef struct {
  Entry entry;
  u8 file, configured;       // the value in its file, and the one that it last read or wrote
  u8 before;                 // the value before an edit that the store lacks, or NONE
  u8 replaced;               // a bit for each value that an edit has replaced while there was no entry
} Node;
typedef struct {
  Node node[NODES];
  Entry store;
  u8 origin;                 // the value in the file on which the first command has built
  u8 revoked;                // what the user has ever lost
  u8 isTouched, faults;      // whether any file has been edited or rolled back, and the changes so far
  u8 wrong;                  // the promise that the last step has broken
} State;
#include "check.h"

enum { PROGRESS, FAULT };
static int changesMax = 4;
static Node FIRST = { { 3, 2, 3, NONE }, 3, 3, NONE };
#define EACH(n) for (int n = 0; n < NODES; n++)

#define MISTAKES(M) \
  M(C6a, "a file is compared with the entry, not with what it said before") \
  M(C6b, "an edit grants permissions") \
  M(C6c, "only the node remembers old passwords") \
  M(C6d, "an edit loses to an entry that the node has missed") \
  M(C6e, "an edit is applied to the node's entry, not to the store's") \
  M(C6f, "each node applies the same edit again") \
  M(C6g, "the first entry overrides an edit that its node lacked")
#include "options.h"

static void setValue(State *t, int value) {
  t->revoked |= t->store.value & ~value;
  t->store.value = value; t->store.passwords |= value & PASSWORDS;
}

static int edited(int own, int had, int before, int after, bool isLocal) {
  int permission = own & PERMISSION, passwords = own & PASSWORDS;
  if ((before ^ after) & PERMISSION) permission = after & (KEPT(C6b) ? permission : PERMISSION);
  if ((isLocal ? own & before & ~after : before ^ after) & PASSWORDS) {
    int added = after & ~before & PASSWORDS, accepted = after & (passwords | (added & ~had));
    passwords = accepted | (added & ~accepted ? passwords & ~before : 0);
  }
  return permission | passwords;
}

static void storeEdit(const State *s, int n, int before, bool isLocal) {
  State copy = *s, *t = &copy;
  const Node *x = &s->node[n]; Node *y = &t->node[n];
  if (s->store.value == NONE) {
    y->replaced |= 1 << before; y->before = NONE;
    return step(t, (Step){ PROGRESS, n }, "node %d keeps its edit", n);
  }
  bool isRepeat = s->store.file == x->configured || (s->store.earlier == x->configured && s->store.file != before);
  int value = edited((KEPT(C6e) ? s->store : x->entry).value, (KEPT(C6c) ? s->store : x->entry).passwords, before, x->configured, isLocal);
  if ((isRepeat && KEPT(C6f)) || (!KEPT(C6d) && x->entry.value != s->store.value) || (isLocal && !KEPT(C6g))) value = s->store.value;
  setValue(t, value);
  if (!isRepeat) { t->store.file = x->configured; t->store.earlier = NONE; }
  y->entry = t->store; y->before = NONE; y->replaced = 0;
  if (value & ~s->store.value & s->revoked) t->wrong = 1;
  if (!isRepeat && value & before & ~x->configured) t->wrong = 2;
  if (value != s->store.value && (isRepeat || !s->isTouched)) t->wrong = 3;
  step(t, (Step){ PROGRESS, n }, "node %d stores its edit", n);
}

static void start(Node *y) {
  int before = KEPT(C6a) ? y->configured : y->entry.value;
  y->before = before == y->file ? NONE : before; y->configured = y->file;
}

static void next(const State *s) {
  State copy, *t = &copy;
  for (int value = 0; value < VALUES && s->faults < changesMax; value++) {
    if (s->store.value != NONE) { *t = *s; t->faults++; setValue(t, value); step(t, (Step){ FAULT }, "a command sets %d", value); }
    EACH(n) {
      if (s->store.value == NONE) {
        *t = *s; t->faults++; t->origin = t->store.value = s->node[n].configured; t->store.passwords = t->origin & PASSWORDS;
        setValue(t, value); step(t, (Step){ FAULT, n }, "a command on node %d sets %d", n, value);
      }
      *t = *s; t->faults++; t->isTouched = true; t->node[n].file = value;
      step(t, (Step){ FAULT, n }, "the file of node %d gets %d", n, value);
    }
  }
  EACH(n) {
    const Node *x = &s->node[n]; Node *y = &t->node[n];
    if (x->before != NONE) { storeEdit(s, n, x->before, false); continue; }
    if (s->store.value != NONE && x->replaced >> s->origin & 1 && s->origin & ~x->configured) { storeEdit(s, n, s->origin, true); continue; }
    *t = *s; y->entry = s->store; if (s->store.value != NONE) y->replaced = 0;
    step(t, (Step){ FAULT, n }, "node %d reads the store", n);
    *t = *s; start(y); step(t, (Step){ FAULT, n }, "node %d restarts", n);
    if (s->faults == changesMax) continue;
    if (x->entry.value != NONE) {
      *t = *s; t->faults++; y->file = y->configured = x->entry.value;
      if (y->file != x->configured && y->file != s->store.file) { t->store.earlier = s->store.file; t->store.file = y->file; }
      step(t, (Step){ FAULT, n }, "node %d saves its file", n);
    }
    *t = *s; t->faults++; *y = FIRST; step(t, (Step){ FAULT, n }, "the directory of node %d is rolled back", n);
    *t = *s; t->faults++; t->isTouched = true; *y = FIRST; y->file = x->file; start(y);
    step(t, (Step){ FAULT, n }, "only the catalog's copy on node %d is rolled back", n);
  }
}

static void settle(State *t) {
  if (t->wrong == 1) violated("a file revives a permission or a password");
  if (t->wrong == 2) violated("the user keeps what an edit has taken away");
  if (t->wrong == 3) violated("a file without a new edit undoes a command");
}
static bool wanted(const State *s, Step what, int fault) { (void)s; (void)fault; return what.kind == PROGRESS; }
static bool healed(const State *s, int fault) {
  (void)fault;
  EACH(n) if (s->node[n].before != NONE) return false;
  return true;
}

static u64 fingerprint(const State *s) {
  u64 nodes = 0, rest = 0;
  EACH(n) { u64 word = 0; memcpy(&word, &s->node[n], sizeof(Node)); nodes += mix(mix(word, 1), 2); }
  memcpy(&rest, &s->store, sizeof rest);
  return mix(mix(nodes, rest), s->wrong);
}

static void show(const State *s) {
  printf("       store: %d;", s->store.value);
  EACH(n) printf(" %d: entry %d, file %d;", n, s->node[n].entry.value, s->node[n].file);
  printf("\n");
}
int main(int count, char **words) {
  for (int i = 1; i < count; i++) {
    if (!strcmp(words[i], "--changes") && i + 1 < count) changesMax = atoi(words[++i]);
    else if (!strcmp(words[i], "--first")) FIRST.entry = (Entry){ NONE, 0, NONE, NONE };
    else i += sharedOption(words[i], i + 1 < count ? words[i + 1] : "");
  }
  State s = { { FIRST, FIRST }, FIRST.entry };
  if (mistake) printf("%s: %s. ", mistakes[mistake].id, mistakes[mistake].text);
  printf("%d nodes, %d changes of a user or its files%s%s", NODES, changesMax, FIRST.entry.value == NONE ? ", no entry at first" : "", mistake ? "\n" : ": ");
  fflush(stdout);
  return !search(&s, heal ? 0 : -1);
}
