// The options that all models share. A model defines MISTAKES(M), its rules with what breaking each means, before it includes this.
#define ID(id, text) id,
#define ROW(id, text) { #id, text },
enum { NO_MISTAKE, MISTAKES(ID) MISTAKES_END };
static const struct { const char *id, *text; } mistakes[] = { { "", "" }, MISTAKES(ROW) };
static int mistake = NO_MISTAKE;
#define KEPT(rule) (mistake != rule)

static bool heal = false;

// Takes an option that the model itself does not know, or exits. Returns how many values it has used.
static int sharedOption(const char *word, const char *value) {
  if (!strcmp(word, "--heals")) { heal = true; return 0; }
  if (!strcmp(word, "--trace")) { keepStates = true; return 0; }
  if (strcmp(word, "--mistake")) { printf("unknown option %s\n", word); exit(2); }
  for (int m = 1; m < MISTAKES_END; m++) if (!strcmp(value, mistakes[m].id)) mistake = m;
  if (!mistake) { printf("no mistake %s\n", value); exit(2); }
  keepStates = true;
  return 1;
}
