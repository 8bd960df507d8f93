/** Generates statements and destructuring patterns. Both add the variables that they declare to the terms in scope. */

import { type Expressions, helperCall, SEPARATORS } from "./expressions.ts";
import {
  FIELD_NAMES,
  hasGroup,
  isPrimitive,
  literal,
  NUMBER,
  rowShape,
  type Shape,
  STRING,
  termsIn,
  vectorShape,
} from "./shapes.ts";

type Statement = (e: Expressions) => string;

function bind(e: Expressions, shape: Shape, name = e.scope.names.local()): string {
  e.terms.push(...termsIn(name, shape));
  return name;
}

export function pattern(e: Expressions, shape: Shape): string {
  const { choices } = e.scope;
  const isUnusual = () => choices.favors("unusualSyntax") && choices.oneIn(2);
  if (shape.kind === "list" && isUnusual()) {
    const [first, second] = [e.scope.names.local(), e.scope.names.local()];
    e.terms.push([first, { kind: "nullable", of: shape.of }], [second, { kind: "nullable", of: shape.of }]);
    e.scope.escapes.push(first, second);
    return `[${first}, ${second} = ${first}]`;
  }
  if (!("fields" in shape) || !choices.oneIn(2)) return bind(e, shape);
  const kind = shape.kind === "tuple" ? "tuple" : "object";
  if (shape.fields.length > 1 && isUnusual()) {
    const [first, ...others] = shape.fields as [Shape, ...Shape[]];
    const [head, rest] = [pattern(e, first), e.scope.names.local()];
    for (const [index, field] of others.entries())
      e.terms.push(...termsIn(kind === "tuple" ? `${rest}[${index}]` : `${rest}.${FIELD_NAMES[index + 1]}`, field));
    return kind === "tuple" ? `[${head}, ...${rest}]` : `{ x: ${head}, ...${rest} }`;
  }
  const fields = shape.fields.map((field) => {
    const fallback = field.kind === "number" && isUnusual() ? ` = ${e.number()}` : "";
    return pattern(e, field) + fallback;
  });
  // The row has no such field, so the default is always evaluated.
  if (fields.length < FIELD_NAMES.length && isUnusual()) {
    const fallback = e.number();
    fields.push(`${bind(e, NUMBER)} = ${fallback}`);
  }
  return literal(kind, fields);
}

const keyword = ({ scope: { choices } }: Expressions) =>
  choices.favors("unusualSyntax") ? choices.pick("var", "let") : choices.pick("const", "const", "let");

export const declaration: Statement = (e) => {
  const { choices, names } = e.scope;
  const [code, shape] = choices.pick(...e.terms);
  if ("fields" in shape) return `${keyword(e)} ${pattern(e, shape)} = ${code};`;
  if (shape.kind === "string" && !choices.oneIn(4)) return splitFields(e, code);
  if (shape.kind === "list" || shape.kind === "group") {
    const [item, kind] = [names.local(), keyword(e)];
    const each = e.numberOf([item, shape.of]);
    const sum = bind(e, NUMBER);
    if (kind === "var") e.terms.push([`(${item} == null ? 0 : 1)`, NUMBER]);
    return `let ${sum} = 0; for (${kind} ${item} of ${code}) ${sum} += ${each} % 100;`;
  }
  const declared = choices.oneIn(2)
    ? shape.kind === "vector"
      ? shape
      : vectorShape(choices)
    : rowShape(choices, e.terms, 1);
  const name = names.local();
  let value: string;
  if (declared.kind === "vector" && choices.oneIn(2)) {
    const assign = declared.type === "Array" ? "=" : choices.pick("=", "+=");
    const element = `${shape.kind === "vector" ? `${code}[d]` : "d"} + ${e.number()} % 9`;
    value = `new ${declared.type}(D); for (let d = 0; d < D; d++) ${name}[d] ${assign} ${element}`;
  } else value = e.of(declared);
  return `${keyword(e)} ${bind(e, declared, name)} = ${value};`;
};

/** Splits a line into fields, of which all but the first may be missing. */
function splitFields(e: Expressions, line: string): string {
  const { choices, names } = e.scope;
  const [a, b] = [names.local(), names.local()];
  const [target, first, other, isOptional] = choices.pick(
    [`[${a}, ${b}]`, a, b, true],
    [`[${a}, , ${b}]`, a, b, true],
    [a, `${a}[0]`, `${a}[2]`, true],
    [`[${a}, ${b} = ${choices.pick(a, '"7"')}]`, a, b, false],
  );
  // The line is usually not used again, which allows a scan of its bytes.
  if (!choices.oneIn(4))
    e.terms.splice(
      e.terms.findIndex(([code]) => code === line),
      1,
    );
  const isTrusted = !isOptional || (choices.has("irregularRows") && choices.oneIn(3));
  e.terms.push([first, STRING], [other, isTrusted ? STRING : { kind: "nullable", of: STRING }]);
  return `${keyword(e)} ${target} = ${line}.split(${choices.oneIn(4) ? choices.pick(...SEPARATORS) : '","'});`;
}

/** Changes an object that is reachable from the terms in scope. */
export const mutation: Statement = (e) => {
  const { choices, escapes } = e.scope;
  const isField = (code: string) => /^[\w$]+(\.\w|\[\d\])+$/.test(code);
  const targets = e.terms.filter(([code, { kind }]) => isField(code) || ["vector", "list", "date"].includes(kind));
  if (targets.length === 0) return "";
  const [code, shape] = choices.pick(...targets);
  if (shape.kind === "date") return `${code}.setTime(+${code} + 1);`;
  if (shape.kind === "number" && choices.oneIn(3)) {
    const object = code.replace(/(\.\w|\[\d\])$/, "");
    // The spread must copy the field before the assignment changes it.
    return `const ${bind(e, NUMBER)} = ({ ...${object}, id: (${code} += 1) })${code.slice(object.length)};`;
  }
  if (shape.kind === "number" || shape.kind === "string") return `${code} += 1;`;
  if (shape.kind === "vector")
    return `${choices.pick(`${code}[0]++`, `${code}.reverse()`, helperCall(choices, "addTo", code, "w"), `${code}.forEach((v, d, all) => { all[d] = v + 1; })`)};`;
  if (shape.kind === "list") return `${code}.${choices.pick("pop", "reverse")}();`;
  if (hasGroup(shape)) return "";
  if (!isPrimitive(shape)) escapes.push(code);
  return `${code} = ${e.of(shape)};`;
};

/** Declares a number that `write` computes from two others. */
const computed =
  (write: (result: string, first: string, second: string, e: Expressions) => string): Statement =>
  (e) => {
    const result = e.scope.names.local();
    const code = write(result, e.number(), e.number(), e);
    bind(e, NUMBER, result);
    return code;
  };

/** Scoping rules and control flow that inlining must preserve. */
export const UNUSUAL_STATEMENTS: readonly Statement[] = [
  (e) => `${e.number()};`,
  (e) => {
    const [code] = e.scope.choices.pick(...e.terms);
    return `${code}.x${e.scope.choices.has("irregularRows") ? e.scope.choices.pick("", ".y") : ""};`;
  },
  computed((result, a, b) => `if (${a} % 3 === 1) { var ${result} = ${b}; } ${result} ??= 5;`),
  computed((result, a, b) => `let ${result}; if (${a} % 3 === 1) ${result} = ${b}; ${result} ??= 5;`),
  computed(
    (result, a, b) =>
      `let ${result} = ${a}; { const K = ${b.replace(/\bK\b/g, "3")}; ${result} += K; } ${result} += K;`,
  ),
  computed((result, a, b, e) => {
    const captured = e.scope.names.capture('"outer"');
    const split = `const [${captured}] = ${e.string()}.split(",");`;
    return `let ${result} = ${a}; if (${b} % 2) { ${split} ${result} += ${captured}.length; } ${result} += ${captured}.length;`;
  }),
  computed(
    (result, a, b) =>
      `let ${result} = 0; try { ${result} = ${a}; if (${result} % 2) null.x; } catch { ${result} = ${b}; }`,
  ),
  computed((result, a, b) => `const ${result} = (() => { try { return ${a}; } finally { ${b}; } })();`),
  computed(
    (result, a, b) =>
      `let ${result} = 0; switch (${a} % 3) { case 0: ${result}++; case 1: ${result} += ${b}; break; default: }`,
  ),
  computed(
    (result, a, b) =>
      `let ${result} = 0; for (let i = 0; i < 4 && i < ${a} % 4; i++) { if (i === 1) continue; ${result} += ${b}; }`,
  ),
  computed((result, a, b, e) => {
    const read = e.scope.names.unique();
    return `let ${result} = ${a}; const ${read} = () => ${result}; ${result} = ${b}; ${result} += ${read}();`;
  }),
  computed((result, a, _, e) => {
    const hoisted = e.scope.names.unique();
    return `const ${result} = ${hoisted}(); function ${hoisted}() { return ${a}; }`;
  }),
  computed((result, a, _, e) => {
    const box = e.scope.names.unique();
    const countdown = `{ left: 6, get length() { return this.left--; } }`;
    return `const ${box} = ${countdown}; let ${result} = ${a}; for (let i = 0; i < ${box}.length; i++) ${result} += i;`;
  }),
  computed((result, a, _, e) => {
    const global = `fuzz${e.scope.choices.below(3)}`;
    e.scope.names.declarations.push(`globalThis.${global} = 0;`);
    return `${e.scope.names.capture(`(v) => { globalThis.${global} = v; }`)}(${a}); const ${result} = ${global};`;
  }),
  (e) => `if (${e.number()} === 8) ${e.scope.choices.pick("null.x", 'throw new RangeError("rejected")')};`,
];

/** Statements that carry values from one row to the next. */
export const STATEFUL_STATEMENTS: readonly Statement[] = [
  (e) => `${e.scope.effects.around(e.number())};`,
  (e) => {
    const spread = e.scope.effects.spreadOfState();
    return spread === undefined ? "" : `const ${bind(e, NUMBER)} = (${spread}).n ?? 0;`;
  },
];

/** Keeps a value of the previous row, which must not be overwritten by the current one. */
export const previousValue: Statement = (e) => {
  const last = e.scope.effects.variable("null");
  if (last === undefined) return "";
  const [code, shape] = e.scope.choices.pick(...e.terms);
  e.scope.escapes.push(code, code);
  return `const ${bind(e, shape)} = ${last} ?? ${code}; ${last} = ${code};`;
};
