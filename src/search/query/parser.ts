/** Parses a query by precedence climbing. An expression of only stop words is undefined. */

import { lowerCase } from "../../base/byte_string.ts";
import { SearchError } from "../model/errors.ts";
import type { TermPattern } from "../model/query.ts";
import type { TextField } from "../model/schema.ts";
import { parseNumber } from "../text/numbers.ts";
import { type StopWords, stopWordsOf } from "../text/stop_words.ts";
import { normalize, Words } from "../../base/words.ts";
import { parseAttributes } from "./attributes.ts";
import { errorAt, type Lexer, type Token, unescaped } from "./lexer.ts";
import { QUERY_DEPTH_MAX } from "./limits.ts";
import { checkPatternLength, EMPTY_NOT_INDEXED, Operands } from "./operands.ts";
import { DIALECT_1, DIALECT_2, type Precedence } from "./precedence.ts";
import {
  parseComparison,
  parseMissing,
  parseRange,
  parseShape,
  parseTags,
} from "./predicates.ts";
import type {
  GroupSyntax,
  QueryOptions,
  QuerySyntax,
  Syntax,
  TermSyntax,
  VectorSyntax,
} from "./syntax.ts";
import { parseKnn, parseVectorRange } from "./vectors.ts";

const FUZZY_DISTANCE_MAX = 3;
const EVERYTHING = /^[ \t-\r(]*\*[ \t-\r)]*(?:=>|$)/;
const NO_WORDS: ReadonlySet<string> = new Set();

export function parseSyntax(query: string, options: QueryOptions): QuerySyntax {
  return new Parser(query, options).parse(EVERYTHING.test(query));
}

class Parser {
  readonly #operands: Operands;
  readonly #tokens: Lexer;
  readonly #precedence: Precedence;
  readonly #stopWords: Pick<StopWords, "has">;
  /** The text fields of the enclosing modifiers. */
  #fields: readonly TextField[] | undefined;
  #depth = 0;

  constructor(query: string, options: QueryOptions) {
    this.#operands = new Operands(query, options);
    this.#tokens = this.#operands.tokens;
    this.#precedence = this.#operands.isLegacy ? DIALECT_1 : DIALECT_2;
    this.#stopWords = options.noStopWords
      ? NO_WORDS
      : stopWordsOf(options.schema);
  }

  parse(isEverything: boolean): QuerySyntax {
    const tokens = this.#tokens;
    if (tokens.is("end")) return { root: { kind: "none" }, knn: undefined };
    const root = isEverything ? this.#everything() : this.#expression(0);
    let knn: VectorSyntax | undefined;
    if (!this.#operands.isLegacy && tokens.takeIf("=>")) {
      knn = parseKnn(this.#operands);
      if (tokens.takeIf("=>")) parseAttributes(this.#operands, knn);
    }
    tokens.expect("end");
    return { root: root ?? { kind: knn ? "all" : "none" }, knn };
  }

  /** A star, which dialect 2 allows in parentheses. */
  #everything(): Syntax {
    let depth = 0;
    while (!this.#operands.isLegacy && this.#tokens.takeIf("(")) depth++;
    this.#tokens.expect("*");
    while (depth-- > 0) this.#tokens.expect(")");
    return { kind: "all" };
  }

  #rank(): number {
    return this.#precedence.tokens[this.#tokens.next.kind] ?? 0;
  }

  /** An operand, and all that follows it with a rank above the given one. */
  #expression(rank: number): Syntax | undefined {
    const tokens = this.#tokens;
    if (++this.#depth > QUERY_DEPTH_MAX) {
      throw tooDeep(this.#operands.options, tokens.next.offset);
    }
    let left = this.#operand();
    while (this.#rank() > rank) {
      if (tokens.is("=>")) {
        const isKnn = this.#depth === 1 && tokens.isFollowedBy("[");
        if (isKnn && !this.#operands.isLegacy) break;
        tokens.take();
        parseAttributes(this.#operands, left);
      } else if (tokens.takeIf("|")) {
        left = this.#join("or", left, this.#expression(this.#precedence.or));
      } else {
        left = this.#join("and", left, this.#conjunct());
      }
    }
    this.#depth--;
    return left;
  }

  /** The next operand of an intersection. A long list of patterns does not recurse. */
  #conjunct(): Syntax | undefined {
    if (this.#operands.isLegacy) return this.#expression(this.#precedence.and);
    const node = this.#expression(Infinity);
    while (this.#tokens.takeIf("=>")) parseAttributes(this.#operands, node);
    return node;
  }

  /** Combines two nodes, and merges into the result those of its kind without attributes. */
  #join(
    kind: "and" | "or",
    left: Syntax | undefined,
    right: Syntax | undefined,
  ): Syntax | undefined {
    if (!left || !right) return left ?? right;
    const fields = this.#fields;
    const isOpen = (node: Syntax): node is GroupSyntax =>
      node.kind === kind && node.fields === fields &&
      (node.weight ?? node.slop ?? node.isInOrder ?? node.isPhonetic) ===
        undefined;
    // The order of a union means nothing, and `FT.EXPLAIN` shows that of RediSearch.
    if (kind === "or" && !isOpen(left) && isOpen(right)) {
      [left, right] = [right, left];
    }
    const group = isOpen(left) ? left : { kind, fields, children: [left] };
    const isFlat = kind === "and" && !this.#operands.isLegacy && group !== left;
    for (const child of isFlat && isOpen(right) ? right.children : [right]) {
      group.children.push(child);
    }
    return group;
  }

  #operand(): Syntax | undefined {
    const tokens = this.#tokens;
    const pattern = this.#operands.pattern(normalize);
    if (pattern) return this.#term(pattern, "literal");
    switch (tokens.next.kind) {
      case "(": {
        tokens.take();
        const node = this.#expression(0);
        tokens.expect(")");
        return node;
      }
      case "-":
      case "~": {
        const kind = tokens.take().kind === "-" ? "not" : "optional";
        const child = this.#expression(this.#precedence[kind]);
        return child && { kind, fields: this.#fields, children: [child] };
      }
      case "%":
        return this.#fuzzy();
      case "field":
        return this.#modified();
      case "quoted":
        return this.#phrase(tokens.take().text);
      case '"':
        return this.#legacyPhrase();
    }
    if (this.#operands.isLegacy) return this.#legacyWords();
    return this.#isAtMissing() ? parseMissing(this.#operands) : this.#word();
  }

  #isAtMissing(): boolean {
    const { kind, text } = this.#tokens.next;
    return kind === "word" && text.length === 9 &&
      lowerCase(text) === "ismissing" && this.#fields === undefined &&
      this.#tokens.isFollowedBy("(", "field");
  }

  #term(pattern: TermPattern, role: TermSyntax["role"]): TermSyntax {
    return { kind: "term", fields: this.#fields, pattern, role };
  }

  #word(): Syntax | undefined {
    const { kind } = this.#tokens.next;
    const text = normalize(unescaped(this.#operands.word()));
    if (text === "") return this.#emptyWord();
    if (kind === "word" && this.#stopWords.has(text)) return undefined;
    const isNumber = kind !== "word" && parseNumber(text) !== undefined;
    return this.#term({ kind: "exact", text }, isNumber ? "literal" : "word");
  }

  #emptyWord(): Syntax {
    const fields = this.#fields;
    if (fields?.length && !fields.some((field) => field.indexesEmpty)) {
      throw new SearchError(EMPTY_NOT_INDEXED, "SYNTAX");
    }
    return this.#term({ kind: "exact", text: "" }, "literal");
  }

  /** In dialect 1, adjacent words are one operand, up to a stop word. */
  #legacyWords(): Syntax | undefined {
    const tokens = this.#tokens;
    let node = this.#word();
    while (node && tokens.is("word", "number")) {
      if (this.#stopWords.has(normalize(unescaped(tokens.next.text)))) break;
      node = this.#join("and", node, this.#word());
    }
    return node;
  }

  #phrase(text: string): Syntax | undefined {
    if (text === "") return this.#emptyWord();
    const words: string[] = [];
    const cursor = new Words(text);
    for (let word; (word = cursor.next()) !== undefined;) {
      this.#tokens.count();
      words.push(word);
    }
    return this.#phraseOf(words) ?? { kind: "none" };
  }

  #legacyPhrase(): Syntax | undefined {
    const tokens = this.#tokens;
    // In later dialects this token is a quote that is never closed.
    if (!this.#operands.isLegacy) throw errorAt(tokens.next);
    tokens.take();
    const words: string[] = [];
    do {
      const token = tokens.next;
      const word = normalize(unescaped(this.#operands.word()));
      // RediSearch refuses these, and redis-om turns the error into advice.
      if (words.length < 2 && this.#stopWords.has(word)) throw errorAt(token);
      words.push(word);
    } while (!tokens.takeIf('"'));
    const phrase = this.#phraseOf(words);
    return phrase?.children.length === 1 ? phrase.children[0] : phrase;
  }

  #phraseOf(words: readonly string[]): GroupSyntax | undefined {
    const children = words.filter((word) => !this.#stopWords.has(word))
      .map((text) => this.#term({ kind: "exact", text }, "literal"));
    if (children.length === 0) return undefined;
    return { kind: "phrase", fields: this.#fields, children };
  }

  #fuzzy(): Syntax {
    let distance = 0;
    while (distance < FUZZY_DISTANCE_MAX && this.#tokens.takeIf("%")) {
      distance++;
    }
    const text = normalize(unescaped(this.#operands.word()));
    for (let i = 0; i < distance; i++) this.#tokens.expect("%");
    const pattern = checkPatternLength({ kind: "fuzzy", text, distance });
    return this.#term(pattern, "literal");
  }

  /** An expression that begins with `@field`. Only dialect 1 nests them. */
  #modified(): Syntax | undefined {
    const tokens = this.#tokens;
    const operands = this.#operands;
    if (this.#fields && !operands.isLegacy) throw errorAt(tokens.next);
    const name = tokens.take();
    if (tokens.is("comparison")) return parseComparison(operands, name);
    const names = [name];
    while (tokens.takeIf("|")) {
      names.push(tokens.expect("word", "number", "quoted"));
    }
    tokens.expect(":");
    if (names.length > 1 || !tokens.is("{", "[")) return this.#inFields(names);
    if (tokens.is("{")) return parseTags(operands, name);
    tokens.take();
    if (!tokens.is("word") || operands.isLegacy) {
      return parseRange(operands, name);
    }
    return parseShape(operands, name) ?? parseVectorRange(operands, name);
  }

  #inFields(names: readonly Token[]): Syntax | undefined {
    const outer = this.#fields;
    // As in RediSearch, a modifier within another is reported before an unsuitable field.
    if (
      !this.#operands.isLegacy && this.#tokens.is("(") &&
      this.#tokens.isFollowedBy("field")
    ) {
      this.#tokens.take();
      throw errorAt(this.#tokens.next);
    }
    const named = new Set(
      names.map((each) => this.#operands.field(each, "TEXT")),
    );
    this.#fields = [...named]
      .filter((field) => field !== undefined)
      .filter((field) => outer?.includes(field) ?? true)
      .sort((a, b) => a.position - b.position);
    const node = this.#expression(this.#precedence.field);
    this.#fields = outer;
    return node;
  }
}

export function tooDeep({ dialect }: QueryOptions, offset = 0): SearchError {
  const problem = dialect < 2
    ? `Syntax error at offset ${offset}`
    : "Parser stack overflow";
  return new SearchError(
    `${problem}. Query is nested more than ${QUERY_DEPTH_MAX} levels deep`,
    "SYNTAX",
  );
}
