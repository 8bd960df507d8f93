/** Reads the public API and its doc comments with TypeDoc. The reference and the documentation tests share this. */
import { join } from "node:path";
import {
  Application,
  Comment,
  type DeclarationReflection,
  OptionDefaults,
  type ProjectReflection,
  ReflectionKind,
  type SomeType,
} from "typedoc";
import { load as markdownPlugin } from "typedoc-plugin-markdown";
import { PUBLIC_LIBRARIES, ROOT } from "../workspace.mjs";

/** An export, or a member of an exported class or interface, with the comments of all its overloads combined. */
export interface ApiItem {
  /** For example `StorageLevel` or `RDD.map`. */
  readonly name: string;
  /** The specifier that exports it, for example `volley/consensus`. */
  readonly module: string;
  readonly kind: "export" | "constructor" | "method" | "property";
  readonly isStatic: boolean;
  readonly summary: string;
  /** The source code of each `@example` tag. */
  readonly examples: readonly string[];
  /** The text of the `@see` tags. */
  readonly see: readonly string[];
  /** The strings that the type of a property names, such as `error` and `keep`. */
  readonly choices: readonly string[];
  /** For a function, the name of the type of its first parameter, such as `KMeansParams`. */
  readonly parameterType: string | undefined;
}

/** Converts the sources of the public entry points. This takes a few seconds. */
export async function convert(): Promise<{ app: Application; project: ProjectReflection }> {
  const app = await Application.bootstrapWithPlugins({
    plugin: [markdownPlugin],
    options: join(ROOT, "scripts/api-reference/typedoc.json"),
    entryPoints: ["volley", ...PUBLIC_LIBRARIES].map((name) => join(ROOT, `packages/${name}/src/index.ts`)),
    // A compiler directive in a doc comment is not documentation.
    blockTags: [...OptionDefaults.blockTags, "@ts-expect-error"],
    excludeTags: [...OptionDefaults.excludeTags, "@ts-expect-error"],
  });
  const project = await app.convert();
  if (project === undefined) throw new Error("TypeDoc could not convert the sources; see the errors above");
  for (const module of project.getChildrenByKind(ReflectionKind.Module)) {
    // TypeDoc names a module after its path, such as `consensus/src`. Use the specifier that users import instead.
    const workspace = module.name.split("/")[0];
    module.name = workspace === "volley" ? "volley" : `volley/${workspace}`;
  }
  return { app, project };
}

/** Returns every documented item of the public API. */
export async function apiItems(converted?: ProjectReflection): Promise<ApiItem[]> {
  const project = converted ?? (await convert()).project;
  const modules = project.getChildrenByKind(ReflectionKind.Module);
  return modules.flatMap((module) =>
    (module.children ?? [])
      .flatMap((exported) => [
        toItem(exported.name, "export", exported),
        ...(exported.children ?? []).map((member) => toItem(`${exported.name}.${member.name}`, kindOf(member), member)),
      ])
      .map((item) => ({ ...item, module: module.name })),
  );
}

function kindOf(member: DeclarationReflection): ApiItem["kind"] {
  if (member.kindOf(ReflectionKind.Constructor)) return "constructor";
  return member.kindOf(ReflectionKind.Method) ? "method" : "property";
}

function toItem(name: string, kind: ApiItem["kind"], declaration: DeclarationReflection): Omit<ApiItem, "module"> {
  const signatures = declaration.getAllSignatures();
  // TypeDoc gives the comment at the top of an entry point to the function of its first `export`, besides that function's own.
  const isFunction = declaration.kindOf(ReflectionKind.Function);
  const comments = (isFunction ? signatures : [declaration, ...signatures]).flatMap(({ comment }) => comment ?? []);
  // Overloads without a comment of their own repeat the comment of the implementation, so duplicates are dropped.
  const tags = (tag: `@${string}`): string[] => [
    ...new Set(comments.flatMap((comment) => comment.getTags(tag)).map((t) => Comment.combineDisplayParts(t.content))),
  ];
  const parameter = declaration.signatures?.[0]?.parameters?.[0]?.type;
  return {
    name,
    kind,
    isStatic: declaration.flags.isStatic,
    summary: [...new Set(comments.map((comment) => Comment.combineDisplayParts(comment.summary)))].join("\n\n"),
    examples: tags("@example").map((text) => /```\w*\n([\s\S]*?)\n```/.exec(text)?.[1] ?? text),
    see: tags("@see"),
    choices: choicesOf(declaration.type),
    parameterType: parameter?.type === "reference" ? parameter.name : undefined,
  };
}

function choicesOf(type: SomeType | undefined): string[] {
  if (type?.type === "literal") return typeof type.value === "string" && type.value !== "" ? [type.value] : [];
  if (type?.type === "union") return type.types.flatMap(choicesOf);
  if (type?.type !== "reference") return [];
  const target = type.reflection;
  // The `type` of a type parameter is its constraint.
  return target?.isDeclaration() || target?.isTypeParameter() ? choicesOf(target.type) : [];
}
