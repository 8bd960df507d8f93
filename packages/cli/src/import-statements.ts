import { type ImportDeclaration, parse } from "acorn";

/**
 * Rewrites the import statements in the input of a REPL, which Node's REPL rejects, to calls of `import()`. The names are
 * declared with `var`, so that a statement can be entered again. Input that is not a valid module is returned unchanged.
 */
export function withDynamicImports(code: string): string {
  if (!/\bimport\b/.test(code)) return code;
  let statements: ImportDeclaration[];
  try {
    const { body } = parse(code, { ecmaVersion: "latest", sourceType: "module" });
    statements = body.filter((statement) => statement.type === "ImportDeclaration");
  } catch {
    // Node reports the syntax error.
    return code;
  }
  const replace = (text: string, node: ImportDeclaration) =>
    text.slice(0, node.start) + rewrite(node, code) + text.slice(node.end);
  return statements.reduceRight(replace, code);
}

function rewrite({ source, specifiers, attributes }: ImportDeclaration, code: string): string {
  const pairs = attributes.map(({ start, end }) => code.slice(start, end));
  const module = `await import(${source.raw}${pairs.length === 0 ? "" : `, { with: { ${pairs.join(", ")} } }`})`;
  const declarations = specifiers.map((specifier) => {
    const { type, local } = specifier;
    if (type === "ImportNamespaceSpecifier") return `var ${local.name} = ${module};`;
    const imported = type === "ImportDefaultSpecifier" ? undefined : specifier.imported;
    const name = JSON.stringify(
      imported === undefined ? "default" : imported.type === "Literal" ? imported.value : imported.name,
    );
    const missing = JSON.stringify(`The module ${source.raw} has no export named ${name}`);
    return `if (!(${name} in (${module}))) throw new SyntaxError(${missing}); var ${local.name} = (${module})[${name}];`;
  });
  return `${declarations.join(" ")} void (${module});`;
}
