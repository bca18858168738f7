/** Lua 5.1's grammar, with PUC Lua's error messages and limits. */

import type {
  Block,
  CallExpression,
  Expression,
  FunctionTree,
  Statement,
  TableField,
  Target,
  UpvalueSource,
} from "./ast.ts";
import { Variable } from "./ast.ts";
import { generate } from "./generator.ts";
import { Lexer, type Token } from "./lexer.ts";
import { binary, type Operator, truthOf, unary } from "./operators.ts";
import { Proto } from "./proto.ts";

const VARIABLES_MAX = 200;
const UPVALUES_MAX = 60;
const LEVELS_MAX = 200;
const UNARY_PRIORITY = 8;

/** Priorities to the left and to the right of each binary operator. */
const PRIORITIES: ReadonlyMap<Token, readonly [number, number]> = new Map([
  ["+", [6, 6]],
  ["-", [6, 6]],
  ["*", [7, 7]],
  ["/", [7, 7]],
  ["%", [7, 7]],
  ["^", [10, 9]],
  ["..", [5, 4]],
  ["~=", [3, 3]],
  ["==", [3, 3]],
  ["<", [3, 3]],
  ["<=", [3, 3]],
  [">", [3, 3]],
  [">=", [3, 3]],
  ["and", [2, 2]],
  ["or", [1, 1]],
]);
const BLOCK_ENDS: readonly Token[] = [
  "else",
  "elseif",
  "end",
  "until",
  "<eof>",
];

/** A function being parsed. */
class FunctionScope {
  /** Variables in scope, those of inner blocks last. */
  readonly active: Variable[] = [];
  readonly upvalues: UpvalueSource[] = [];
  loopDepth = 0;
  isVararg = false;
  argVariable: Variable | undefined;
  usesVararg = false;

  constructor(
    readonly outer: FunctionScope | undefined,
    readonly lineDefined: number,
  ) {}

  find(name: string): Variable | undefined {
    return this.active.findLast((variable) => variable.name === name);
  }
}

/** Compiles a chunk. Throws a `SyntaxProblem`. `depth` is how deep calls are already. */
export function compile(
  source: string,
  chunkName: string,
  depth: number,
): Proto {
  return new Parser(new Lexer(source, chunkName), depth, generate).chunk();
}

/** Syntax trees of a chunk, which compiles, and of the functions in it. */
export interface ChunkTrees {
  readonly main: FunctionTree;
  /** By what stands for a function in its expression; in the order of `Proto.chunk`. */
  readonly inner: ReadonlyMap<Proto, FunctionTree>;
}

/** Parses a chunk without generating code. */
export function parseTrees(source: string, chunkName: string): ChunkTrees {
  const inner = new Map<Proto, FunctionTree>();
  const keep = (tree: FunctionTree) => {
    const proto = new Proto();
    inner.set(proto, tree);
    return proto;
  };
  const main = new Parser(new Lexer(source, chunkName), 0, keep).chunk();
  return { main: inner.get(main)!, inner };
}

class Parser {
  #scope = new FunctionScope(undefined, 0);
  readonly #lexer: Lexer;
  #depth: number;
  /** Takes each function, the inner ones first. */
  readonly #generate: (tree: FunctionTree) => Proto;
  readonly #functions: Proto[] = [];

  constructor(
    lexer: Lexer,
    depth: number,
    generate: (tree: FunctionTree) => Proto,
  ) {
    this.#lexer = lexer;
    this.#depth = depth;
    this.#generate = generate;
  }

  chunk(): Proto {
    const lexer = this.#lexer;
    this.#scope.isVararg = true;
    lexer.next();
    const body = this.#block([]);
    this.#check("<eof>");
    return this.#finish({
      ...{ parameters: [], argVariable: undefined, isVararg: true, body },
      ...{ upvalues: [], lineDefined: 0, lastLine: lexer.line },
      ...{ usesVararg: true, chunkName: lexer.chunkName },
    });
  }

  #finish(tree: FunctionTree): Proto {
    const proto = this.#generate(tree);
    this.#functions.push(proto);
    proto.chunk = this.#functions;
    return proto;
  }

  // Tokens.

  #accept(token: Token): boolean {
    if (this.#lexer.token !== token) return false;
    this.#lexer.next();
    return true;
  }

  #check(token: Token): void {
    if (this.#lexer.token !== token) this.#failExpected(token);
  }

  #expect(token: Token): void {
    this.#check(token);
    this.#lexer.next();
  }

  #failExpected(token: Token): never {
    return this.#lexer.fail(`'${token}' expected`);
  }

  /** Expects what closes `opening`, which is in `line`. */
  #close(closing: Token, opening: Token, line: number): void {
    if (this.#accept(closing)) return;
    if (line === this.#lexer.line) this.#failExpected(closing);
    this.#lexer.fail(
      `'${closing}' expected (to close '${opening}' at line ${line})`,
    );
  }

  #name(): string {
    this.#check("<name>");
    const { text } = this.#lexer;
    this.#lexer.next();
    return text;
  }

  #enter(): void {
    if (++this.#depth > LEVELS_MAX) {
      this.#lexer.failPlain("chunk has too many syntax levels");
    }
  }

  #failLimit(limit: number, what: string, scope = this.#scope): never {
    const { lineDefined } = scope;
    const where = lineDefined === 0
      ? "main function"
      : `function at line ${lineDefined}`;
    return this.#lexer.failPlain(`${where} has more than ${limit} ${what}`);
  }

  // Names.

  /** A variable that is not in scope yet; `pending` others are not either. */
  #declare(name: string, pending: number): Variable {
    if (this.#scope.active.length + pending + 1 > VARIABLES_MAX) {
      this.#failLimit(VARIABLES_MAX, "local variables");
    }
    return new Variable(name);
  }

  #resolve(name: string, line: number): Target {
    const found = this.#lookUp(this.#scope, name);
    if (found === undefined) return { kind: "global", line, name };
    return typeof found === "number"
      ? { kind: "upvalue", line, index: found, name }
      : { kind: "local", line, variable: found };
  }

  #lookUp(scope: FunctionScope, name: string): Variable | number | undefined {
    const variable = scope.find(name);
    if (variable !== undefined) return variable;
    if (scope.outer === undefined) return undefined;
    const from = this.#lookUp(scope.outer, name);
    if (from === undefined) return undefined;
    const known = scope.upvalues.findIndex((each) => each.from === from);
    if (known >= 0) return known;
    if (scope.upvalues.length + 1 > UPVALUES_MAX) {
      this.#failLimit(UPVALUES_MAX, "upvalues", scope);
    }
    if (typeof from !== "number") from.isCaptured = true;
    scope.upvalues.push({ name, from });
    return scope.upvalues.length - 1;
  }

  // Statements.

  /** Statements up to a token that ends a block. `variables` are in scope in it. */
  #block(variables: readonly Variable[]): Block {
    const { active } = this.#scope;
    const outside = active.length;
    active.push(...variables);
    const block = this.#statements(outside);
    active.length = outside;
    return block;
  }

  #statements(outside: number): Block {
    const statements: Statement[] = [];
    const declared: Variable[] = this.#scope.active.slice(outside);
    this.#enter();
    let isLast = false;
    while (!isLast && !this.#endsBlock()) {
      const statement = this.#statement();
      statements.push(statement);
      if (statement.kind === "local") declared.push(...statement.variables);
      else if (statement.kind === "localFunction") {
        declared.push(statement.variable);
      }
      isLast = statement.kind === "return" || statement.kind === "break";
      this.#accept(";");
    }
    this.#depth--;
    return { statements, variables: declared, endLine: this.#lexer.line };
  }

  #endsBlock(): boolean {
    return BLOCK_ENDS.includes(this.#lexer.token);
  }

  #statement(): Statement {
    const lexer = this.#lexer;
    const { line } = lexer;
    switch (lexer.token) {
      case "if":
        return this.#if(line);
      case "while":
        return this.#while(line);
      case "do": {
        lexer.next();
        const body = this.#block([]);
        this.#close("end", "do", line);
        return { kind: "do", line, body };
      }
      case "for":
        return this.#for(line);
      case "repeat":
        return this.#repeat(line);
      case "function":
        return this.#functionStatement(line);
      case "local":
        lexer.next();
        return this.#accept("function")
          ? this.#localFunction(line)
          : this.#local();
      case "return":
        return this.#return();
      case "break":
        lexer.next();
        if (this.#scope.loopDepth === 0) lexer.fail("no loop to break");
        return { kind: "break", line };
    }
    return this.#expressionStatement();
  }

  #if(line: number): Statement {
    const lexer = this.#lexer;
    const clauses = [];
    do {
      lexer.next();
      const condition = this.#expression();
      this.#expect("then");
      clauses.push({ condition, body: this.#block([]) });
    } while (lexer.token === "elseif");
    const otherwise = this.#accept("else") ? this.#block([]) : undefined;
    this.#close("end", "if", line);
    return { kind: "if", line, clauses, otherwise };
  }

  #while(line: number): Statement {
    this.#lexer.next();
    const condition = this.#expression();
    this.#expect("do");
    const body = this.#loopBody([]);
    this.#close("end", "while", line);
    return { kind: "while", line, condition, body };
  }

  #loopBody(variables: readonly Variable[]): Block {
    this.#scope.loopDepth++;
    const body = this.#block(variables);
    this.#scope.loopDepth--;
    return body;
  }

  #repeat(line: number): Statement {
    const { active } = this.#scope;
    const outside = active.length;
    this.#lexer.next();
    this.#scope.loopDepth++;
    const body = this.#statements(outside);
    this.#scope.loopDepth--;
    this.#close("until", "repeat", line);
    // The variables of the body are in scope here.
    const condition = this.#expression();
    active.length = outside;
    return { kind: "repeat", line, condition, body };
  }

  #for(line: number): Statement {
    this.#lexer.next();
    const first = this.#name();
    switch (this.#lexer.token) {
      case "=":
        return this.#numericFor(first, line);
      case ",":
      case "in":
        return this.#genericFor(first, line);
    }
    return this.#lexer.fail("'=' or 'in' expected");
  }

  #numericFor(name: string, line: number): Statement {
    const variable = this.#declare(name, 3);
    this.#expect("=");
    const start = this.#expression();
    this.#expect(",");
    const limit = this.#expression();
    const step = this.#accept(",") ? this.#expression() : undefined;
    const body = this.#forBody([variable], line);
    return { kind: "numericFor", line, variable, start, limit, step, body };
  }

  #genericFor(name: string, line: number): Statement {
    const variables = [this.#declare(name, 3)];
    while (this.#accept(",")) {
      variables.push(this.#declare(this.#name(), 3 + variables.length));
    }
    this.#expect("in");
    const callLine = this.#lexer.line;
    const values = this.#expressions();
    const body = this.#forBody(variables, line);
    return { kind: "genericFor", line: callLine, variables, values, body };
  }

  /** The loop's own three variables count as variables, too. */
  #forBody(variables: readonly Variable[], line: number): Block {
    const { active } = this.#scope;
    active.push(
      new Variable("(for 1)"),
      new Variable("(for 2)"),
      new Variable("(for 3)"),
    );
    this.#expect("do");
    const body = this.#loopBody(variables);
    active.length -= 3;
    this.#close("end", "for", line);
    return body;
  }

  #functionStatement(line: number): Statement {
    const lexer = this.#lexer;
    lexer.next();
    let target: Target = this.#resolve(this.#name(), lexer.lastLine);
    while (lexer.token === ".") target = this.#member(target);
    const isMethod = lexer.token === ":";
    if (isMethod) target = this.#member(target);
    const value = this.#functionBody(isMethod, line);
    return { kind: "assign", line, targets: [target], values: [value] };
  }

  #localFunction(line: number): Statement {
    const variable = this.#declare(this.#name(), 0);
    this.#scope.active.push(variable);
    const value = this.#functionBody(false, this.#lexer.line);
    return { kind: "localFunction", line, variable, value };
  }

  #local(): Statement {
    const variables: Variable[] = [];
    do {
      variables.push(this.#declare(this.#name(), variables.length));
    } while (this.#accept(","));
    const values = this.#accept("=") ? this.#expressions() : [];
    this.#scope.active.push(...variables);
    return { kind: "local", line: this.#lexer.lastLine, variables, values };
  }

  #return(): Statement {
    const lexer = this.#lexer;
    lexer.next();
    const values = this.#endsBlock() || lexer.token === ";"
      ? []
      : this.#expressions();
    return { kind: "return", line: lexer.lastLine, values };
  }

  #expressionStatement(): Statement {
    const { line } = this.#lexer;
    const first = this.#primary();
    if (first.kind === "call") return { kind: "call", line, call: first };
    const targets = [this.#asTarget(first)];
    while (this.#accept(",")) {
      targets.push(this.#asTarget(this.#primary()));
      if (targets.length > LEVELS_MAX - this.#depth) {
        this.#failLimit(LEVELS_MAX - this.#depth, "variables in assignment");
      }
    }
    this.#expect("=");
    const values = this.#expressions();
    return { kind: "assign", line: this.#lexer.lastLine, targets, values };
  }

  #asTarget(expression: Expression): Target {
    switch (expression.kind) {
      case "local":
      case "upvalue":
      case "global":
      case "index":
        return expression;
    }
    return this.#lexer.fail("syntax error");
  }

  // Expressions.

  #expressions(): Expression[] {
    const list = [this.#expression()];
    while (this.#accept(",")) list.push(this.#expression());
    return list;
  }

  #expression(limit = 0): Expression {
    const lexer = this.#lexer;
    this.#enter();
    let left = this.#operand();
    for (;;) {
      const operator = lexer.token as Operator;
      const priorities = PRIORITIES.get(operator);
      if (priorities === undefined || priorities[0] <= limit) break;
      lexer.next();
      const right = this.#expression(priorities[1]);
      left = binary(operator, left, right, lexer.lastLine);
    }
    this.#depth--;
    return left;
  }

  #operand(): Expression {
    const lexer = this.#lexer;
    const { token } = lexer;
    if (token !== "not" && token !== "-" && token !== "#") {
      return this.#simple();
    }
    lexer.next();
    const operand = this.#expression(UNARY_PRIORITY);
    return unary(token, operand, lexer.lastLine);
  }

  #simple(): Expression {
    const lexer = this.#lexer;
    const { line, token } = lexer;
    switch (token) {
      case "<number>": {
        const value = lexer.number;
        lexer.next();
        return { kind: "number", line, value };
      }
      case "<string>": {
        const value = lexer.text;
        lexer.next();
        return { kind: "string", line, value };
      }
      case "nil":
      case "true":
      case "false":
        lexer.next();
        return { kind: token, line };
      case "...":
        if (!this.#scope.isVararg) {
          lexer.fail("cannot use '...' outside a vararg function");
        }
        this.#scope.usesVararg = true;
        lexer.next();
        return { kind: "vararg", line };
      case "{":
        return this.#table();
      case "function":
        lexer.next();
        return this.#functionBody(false, lexer.line);
    }
    return this.#primary();
  }

  /** A name or an expression in parentheses, with all that is applied to it. */
  #primary(): Expression {
    const lexer = this.#lexer;
    let expression = this.#prefix();
    for (;;) {
      switch (lexer.token) {
        case ".":
          expression = this.#member(expression);
          break;
        case "[": {
          lexer.next();
          const key = this.#expression();
          this.#expect("]");
          const line = lexer.lastLine;
          expression = { kind: "index", line, object: expression, key };
          break;
        }
        case ":": {
          lexer.next();
          const method = this.#name();
          expression = this.#call(expression, method);
          break;
        }
        case "(":
        case "{":
        case "<string>":
          expression = this.#call(expression, undefined);
          break;
        default:
          return expression;
      }
    }
  }

  /** Reads `.name` or `:name` as an index of the object. */
  #member(object: Expression): Target {
    this.#lexer.next();
    const value = this.#name();
    const line = this.#lexer.lastLine;
    return {
      kind: "index",
      line,
      object,
      key: { kind: "string", line, value },
    };
  }

  #prefix(): Expression {
    const lexer = this.#lexer;
    const { line } = lexer;
    if (lexer.token === "<name>") {
      const name = this.#name();
      return this.#resolve(name, lexer.lastLine);
    }
    if (lexer.token !== "(") lexer.fail("unexpected symbol");
    lexer.next();
    const inner = this.#expression();
    this.#close(")", "(", line);
    // Folding looks through parentheses; assignment does not.
    if (truthOf(inner) !== undefined) return inner;
    return { kind: "paren", line: lexer.lastLine, inner };
  }

  #call(callee: Expression, method: string | undefined): CallExpression {
    const lexer = this.#lexer;
    const methodLine = lexer.lastLine;
    const { line } = lexer;
    const parts = { kind: "call", line, callee, method, methodLine } as const;
    switch (lexer.token) {
      case "(": {
        if (line !== lexer.lastLine) {
          lexer.fail("ambiguous syntax (function call x new statement)");
        }
        lexer.next();
        if (this.#accept(")")) return { ...parts, arguments: [] };
        const list = this.#expressions();
        this.#close(")", "(", line);
        return { ...parts, arguments: list };
      }
      case "{":
      case "<string>":
        return { ...parts, arguments: [this.#simple()] };
    }
    return lexer.fail("function arguments expected");
  }

  #table(): Expression {
    const lexer = this.#lexer;
    const { line } = lexer;
    const fields: TableField[] = [];
    this.#expect("{");
    while (lexer.token !== "}") {
      fields.push(this.#field());
      if (!this.#accept(",") && !this.#accept(";")) break;
    }
    this.#close("}", "{", line);
    return { kind: "table", line, fields };
  }

  #field(): TableField {
    const lexer = this.#lexer;
    let key: Expression | undefined;
    if (lexer.token === "[") {
      lexer.next();
      key = this.#expression();
      this.#expect("]");
      this.#expect("=");
    } else if (lexer.token === "<name>" && lexer.peek() === "=") {
      const value = this.#name();
      key = { kind: "string", line: lexer.lastLine, value };
      lexer.next();
    }
    const value = this.#expression();
    return { key, value, line: lexer.lastLine };
  }

  /** From the parameters to `end`. */
  #functionBody(isMethod: boolean, line: number): Expression {
    const lexer = this.#lexer;
    const scope = new FunctionScope(this.#scope, line);
    this.#scope = scope;
    this.#expect("(");
    const parameters = this.#parameters(isMethod ? ["self"] : []);
    this.#expect(")");
    const inScope = scope.argVariable === undefined
      ? parameters
      : [...parameters, scope.argVariable];
    const body = this.#block(inScope);
    const lastLine = lexer.line;
    this.#close("end", "function", line);
    this.#scope = scope.outer!;
    const proto = this.#finish({
      ...{ parameters, isVararg: scope.isVararg, body },
      argVariable: scope.argVariable,
      usesVararg: scope.usesVararg,
      ...{ upvalues: scope.upvalues, lineDefined: line, lastLine },
      chunkName: lexer.chunkName,
    });
    return {
      ...{ kind: "function", line: lexer.lastLine, proto },
      upvalues: scope.upvalues,
    };
  }

  #parameters(implicit: readonly string[]): Variable[] {
    const lexer = this.#lexer;
    const scope = this.#scope;
    const parameters = implicit.map((name) => new Variable(name));
    if (lexer.token === ")") return parameters;
    do {
      if (lexer.token === "<name>") {
        parameters.push(this.#declare(this.#name(), parameters.length));
      } else if (this.#accept("...")) {
        scope.isVararg = true;
        scope.argVariable = this.#declare("arg", parameters.length);
        break;
      } else lexer.fail("<name> or '...' expected");
    } while (this.#accept(","));
    return parameters;
  }
}
