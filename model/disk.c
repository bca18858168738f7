// The data of a shard on the disks of its nodes, while an operator replaces nodes and migrates slots (R30, S12).
//
// Data that were on a disk at the start must be on the disk of some owner for ever, so that they survive a loss of power on
// all machines. Node 0 has them, node 1 joins its shard, and node 2 leads another shard. Elections are as shard.c shows.

enum { NODES = 3, TARGET = 2 };
typedef unsigned char u8;

typedef struct { u8 inMemory, onDisk, isListed, isGone; } Node;
typedef struct { Node node[NODES]; u8 leader, hasMoved; } State;
#include "check.h"

enum { PROGRESS, OPERATOR, FAULT };
#define EACH(n) for (int n = 0; n < NODES; n++)

#define MISTAKES(M) \
  M(R30a, "a copy joins the in-sync set before its disk has the data") \
  M(R30b, "a leader dismisses a node before its own disk has the data") \
  M(S12, "a target reports keys that its disk lacks")
#include "options.h"

static void next(const State *s) {
  State copy, *t = &copy;
  const Node *leader = &s->node[s->leader];
  EACH(n) {
    const Node *x = &s->node[n]; Node *y = &t->node[n];
    if (x->isGone) continue;
    if (x->inMemory && !x->onDisk) { *t = *s; y->onDisk = true; step(t, (Step){ PROGRESS, n }, "node %d writes its base", n); }
    if (x->inMemory && !x->onDisk) {
      *t = *s; y->inMemory = y->isListed = false;
      if (n == s->leader) t->leader = 1 - n;
      step(t, (Step){ FAULT, n }, "node %d loses its power", n);
    }
    if (s->hasMoved || n == s->leader) continue;
    if (!x->inMemory) {
      if (leader->inMemory) { *t = *s; y->inMemory = true; step(t, (Step){ PROGRESS, n }, "node %d receives the data", n); }
    } else if (n == TARGET) {
      if (x->onDisk || !KEPT(S12)) { *t = *s; t->hasMoved = true; step(t, (Step){ OPERATOR, n }, "the slots are handed off"); }
    } else {
      if (!x->isListed && (x->onDisk || !KEPT(R30a))) { *t = *s; y->isListed = true; step(t, (Step){ PROGRESS, n }, "node %d is in sync", n); }
      *t = *s; t->leader = n;
      step(t, (Step){ OPERATOR, n }, x->isListed ? "node %d is promoted" : "node %d is made to take over", n);
      if (leader->onDisk || !KEPT(R30b)) { *t = *s; *y = (Node){ .isGone = true }; step(t, (Step){ OPERATOR, n }, "node %d is dismissed, and erases its data", n); }
      if (leader->isListed) { *t = *s; *y = (Node){ .isGone = true }; step(t, (Step){ OPERATOR, n }, "node %d is scrapped, because the other is in sync", n); }
    }
  }
}

static void settle(State *t) {
  if (t->hasMoved ? !t->node[TARGET].onDisk : !t->node[0].onDisk && !t->node[1].onDisk) violated("no owner's disk has the data");
}

static bool wanted(const State *s, Step what, int fault) { (void)s; (void)fault; return what.kind == PROGRESS; }
static bool healed(const State *s, int fault) {
  (void)fault;
  EACH(n) if (!s->hasMoved && !s->node[n].isGone && !s->node[n].onDisk) return false;
  return true;
}

static u64 fingerprint(const State *s) {
  u64 h = mix(s->leader, s->hasMoved + 2);
  EACH(n) { u64 word = 0; memcpy(&word, &s->node[n], sizeof(Node)); h = mix(h + n, word); }
  return h;
}

static void show(const State *s) {
  printf("      ");
  EACH(n) printf(" %d:%s%s%s;", n, s->node[n].inMemory ? " memory" : "", s->node[n].onDisk ? " disk" : "", s->node[n].isListed ? " listed" : "");
  printf("\n");
}

int main(int count, char **words) {
  for (int i = 1; i < count; i++) i += sharedOption(words[i], i + 1 < count ? words[i + 1] : "");
  State s = { .node = { { true, true, true } } };
  if (mistake) printf("%s: %s. ", mistakes[mistake].id, mistakes[mistake].text);
  printf("a replacement and a migration under losses of power%s%s", heal ? ", always heals" : "", mistake ? "\n" : ": ");
  fflush(stdout);
  return !search(&s, heal ? 0 : -1);
}
