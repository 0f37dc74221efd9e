/** Finds the statements of a script by the lexical rules of PostgreSQL, for EXPLAIN and completion. */

/** A statement without its semicolon. `from` is its offset in the script. */
export interface Statement {
  readonly text: string;
  readonly from: number;
}

// A quote that is not closed reaches to the end of the script, so that PostgreSQL reports it.
const TOKEN = new RegExp(
  [
    /--[^\r\n]*/,
    /\/\*/,
    /[eE]'(?:[^'\\]+|\\[^]?|'')*'?/,
    /'[^']*'?/,
    /"[^"]*"?/,
    /\$(?<tag>[A-Za-z_\x80-\uffff][\w\x80-\uffff]*|)\$[^]*?(?:\$\k<tag>\$|$)/,
    /[A-Za-z_\x80-\uffff][\w$\x80-\uffff]*/,
    /\S/,
  ]
    .map((alternative) => alternative.source)
    .join("|"),
  "g",
);

interface Token {
  readonly word: string;
  readonly at: number;
}

function endOfComment(script: string, start: number): number {
  const marks = /\/\*|\*\//g;
  marks.lastIndex = start;
  let depth = 0;
  for (let mark = marks.exec(script); mark; mark = marks.exec(script)) {
    depth += mark[0] === "/*" ? 1 : -1;
    if (depth === 0) return marks.lastIndex;
  }
  return -1;
}

/** The tokens in lower case, without comments. */
function* tokens(script: string): Generator<Token> {
  const pattern = new RegExp(TOKEN);
  for (let match = pattern.exec(script); match; match = pattern.exec(script)) {
    if (match[0].startsWith("--")) continue;
    if (match[0] === "/*") {
      const end = endOfComment(script, match.index);
      pattern.lastIndex = end < 0 ? script.length : end;
      if (end >= 0) continue;
    }
    yield { word: match[0].toLowerCase(), at: match.index };
  }
}

/** The statements of a script. Comments stay with the statement that follows them. */
export function splitScript(script: string): Statement[] {
  const statements: Statement[] = [];
  let from = 0;
  let previous = "";
  let parentheses = 0;
  let blocks = 0; // BEGIN ATOMIC … END, and CASE … END in it
  const end = (to: number) => {
    const text = script.slice(from, to);
    if (previous !== "") statements.push({ text: text.trim(), from: to - text.trimStart().length });
    from = to + 1;
    previous = "";
  };
  for (const { word, at } of tokens(script)) {
    if (word === ";" && parentheses === 0 && blocks === 0) {
      end(at);
      continue;
    }
    if (word === "(") parentheses++;
    else if (word === ")" && parentheses > 0) parentheses--;
    else if ((word === "atomic" && previous === "begin") || (word === "case" && blocks > 0)) blocks++;
    else if (word === "end" && blocks > 0) blocks--;
    previous = word;
  }
  end(script.length);
  return statements;
}

/** The statement at or before an offset of the script, else the first one. */
export function statementAt(statements: readonly Statement[], offset: number): Statement | undefined {
  return statements.findLast((statement) => statement.from <= offset) ?? statements[0];
}
