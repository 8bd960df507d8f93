/** Finds what a program's files do with packages, under any alias. package-changes.ts decides what that changes. */

import { MUTATORS } from "@volley/engine/lib/values/mutators.js";
import type { SourceFile } from "../modules/user-sources.js";
import { reachable } from "../source/reachable.js";
import { SourceCode } from "../source/source-code.js";
import {
  type CallSite,
  COMPUTED_MEMBER,
  type Constants,
  isDropped,
  type LoadSite,
  moduleKey,
  type ResultUse,
  type Site,
  SourceIndex,
} from "./source-index.js";
import { type Callable, type Cell, type ModuleExport, type Term, termsOf, ValueFlow } from "./value-flow.js";

/**
 * When a statement runs: while its file loads, at another time on the driver, only in tasks, or in `either` a task or
 * the driver, because arrays have some of the methods of RDDs.
 */
export type Runs = "load" | "driver" | "either" | "task";

export interface PackageAccess extends ModuleExport {
  /** `path` leads to the called function, to the object that is written, or to the value that is passed to a package. An `escape` hands a whole package to code or to a table in which it cannot be followed. */
  readonly kind: "call" | "write" | "argument" | "import" | "decorator" | "escape";
  /** The name of the called function, or of the assigned member. */
  readonly name: string;
  readonly result: Exclude<ResultUse, "returned">;
  /** The call has the shape of `merge(target, source)`. For an argument, it also means that this is the target. */
  readonly hasTarget: boolean;
  /** The first argument of a call, if it is a string or a number. */
  readonly literal?: string | number | undefined;
  /** The name or the keys of a call's first argument. It is empty if they are unknown, and undefined without arguments. */
  readonly subject?: string | undefined;
  readonly constants?: Constants;
  /** The call has the shape of `plugin(instance)`, where another package has made the instance. */
  readonly isPlugin?: boolean;
  /** See `LoadSite`. */
  readonly isUnusedBinding?: boolean;
  /** The program uses what it imports, and only the imported file shows that it also changes its package. */
  readonly isUsedBinding?: boolean;
  readonly runs: Runs;
  readonly text: string;
  readonly start: number;
  readonly source: SourceFile;
}

/** The methods that send their function to executors. */
const OPERATORS = /^(?:setup|resource|foreach\w*|(?:map|flatMap|filter)\w*Async|mapPartitions\w*|\w+ByKey)$/;
const OPERATORS_OR_ARRAY_METHODS = /^(?:map|flatMap|filter|reduce|fold|aggregate|\w+Values|(?:key|group|sort)By)$/;
/** The functions that ignore the result of their callback. */
const IGNORES_RESULT = /^(?:forEach|each|map|then|before\w*)$/;
/** The functions of `Object` and `Reflect` that write to their first argument. */
const WRITERS = new Set(["assign", "defineProperty", "defineProperties", "set", "deleteProperty", "setPrototypeOf"]);

/** The files of one program, or of one package. */
export class SourceSet {
  readonly #properties = new Map<string, Cell>();
  readonly #fileToIndex = new Map<SourceFile, SourceIndex | undefined>();
  readonly #isPackage: (specifier: string, from: string) => boolean;

  constructor(isPackage: (specifier: string, from: string) => boolean) {
    this.#isPackage = isPackage;
  }

  /** Parses each file once. A file that cannot be parsed has no index. */
  indexesOf(files: readonly SourceFile[]): SourceIndex[] {
    for (const file of files) {
      if (this.#fileToIndex.has(file)) continue;
      const { tree } = SourceCode.ofLoadedModule(file.source);
      const isPackage = (specifier: string) => this.#isPackage(specifier, file.path);
      this.#fileToIndex.set(file, tree && new SourceIndex(file, tree, this.#properties, isPackage));
    }
    return files.flatMap((file) => this.#fileToIndex.get(file) ?? []);
  }
}

export function packageAccesses(files: readonly SourceIndex[]): PackageAccess[] {
  const calls = files.flatMap((file) => file.calls);
  const flow = new ValueFlow([...calls, ...files.flatMap(({ callbacks }) => callbacks)]);
  const graph = callGraph(files, calls, flow);
  return files.flatMap((file) => new AccessFinder(file, flow, graph).find(files));
}

/** Lists the accesses of one file. */
class AccessFinder {
  readonly #index: SourceIndex;
  readonly #flow: ValueFlow;
  readonly #graph: CallGraph;
  readonly #accesses: PackageAccess[] = [];

  constructor(index: SourceIndex, flow: ValueFlow, graph: CallGraph) {
    this.#index = index;
    this.#flow = flow;
    this.#graph = graph;
  }

  find(allFiles: readonly SourceIndex[]): PackageAccess[] {
    const { file, loads, writes, calls } = this.#index;
    for (const { specifier, isPackage, isForEffects, isUnusedBinding, ...site } of loads) {
      if (!isPackage || !isForEffects || isBoundElsewhere(specifier, this.#index, allFiles)) continue;
      const whole = { specifier, file: file.path, path: [], isIndirect: false };
      this.#add(site, [whole], { kind: "import", isUnusedBinding });
    }
    for (const write of writes) {
      const { holder, name, constants, values } = write;
      this.#add(write, this.#flow.origins(holder), { kind: "write", name, constants });
      if (name === COMPUTED_MEMBER) this.#addEscape(write, values);
    }
    for (const call of calls) this.#addCall(call);
    return this.#accesses;
  }

  #addCall(call: CallSite): void {
    const flow = this.#flow;
    const { name, args, literal, subject, constants } = call;
    const callees = flow.origins(call.callee);
    const isUnknown = flow.callables(call.callee).length === 0 && callees.length === 0;
    if (isUnknown) this.#addEscape(call, keptBy(call, flow, this.#graph.runsOf));
    const result = this.#resultOf(call);
    const hasTarget = args.length > 1 && literal === undefined;
    if (call.isDecorator) {
      this.#add(call, callees, { kind: "decorator", name });
    } else if (!call.isNew) {
      const isPlugin = this.#isPlugin(call, callees);
      const use = result === "used" && this.#index.passesPrototype ? "chained" : result;
      this.#add(call, callees, { name, literal, subject, constants, isPlugin, hasTarget, result: use });
    }
    this.#addArguments(call, callees, result, hasTarget);
  }

  /** Adds the packages that a call gets, as `Object.assign(dayjs, more)` and `plugin(dayjs)` get dayjs. */
  #addArguments(
    call: CallSite,
    callees: readonly ModuleExport[],
    result: PackageAccess["result"],
    hasTarget: boolean,
  ): void {
    const { name, args } = call;
    const first = () => this.#flow.origins(args[0] ?? []);
    if (callees.some(({ specifier, path }) => specifier === "" && WRITERS.has(path[1] ?? "")))
      this.#add(call, first(), { kind: "write" });
    if (callees.some(({ specifier, isIndirect }) => specifier !== "" && !isIndirect)) {
      for (const [at, terms] of args.entries())
        this.#add(call, this.#flow.origins(terms), {
          kind: "argument",
          name,
          result,
          hasTarget: hasTarget && at === 0,
        });
    } else if (name === "forEach") {
      // `plugins.forEach(dayjs.extend)` calls its argument.
      this.#add(call, first(), {});
    }
  }

  /** A result that a function returns is dropped if a caller drops that of the function. */
  #resultOf({ result, within }: CallSite): PackageAccess["result"] {
    if (result !== "returned") return result;
    return this.#graph.ignored.has(within) ? "dropped" : "used";
  }

  #isPlugin({ args }: CallSite, callees: readonly ModuleExport[]): boolean {
    const [callee] = callees;
    if (callee === undefined || callees.length > 1 || callee.path.length > 0) return false;
    return this.#flow.makers(args[0] ?? []).some(({ specifier }) => specifier !== callee.specifier);
  }

  #addEscape(site: Site, terms: readonly Term[]): void {
    const wholePackages = this.#flow.origins(terms).filter(({ path, isIndirect }) => path.length === 0 && !isIndirect);
    this.#add(site, wholePackages, { kind: "escape" });
  }

  #add({ text, start, within }: Site, origins: readonly ModuleExport[], own: Partial<PackageAccess>): void {
    const source = this.#index.file;
    const shared = { kind: "call", name: "", result: "dropped", hasTarget: false, text, start, source } as const;
    for (const origin of origins) {
      if (origin.specifier !== "")
        this.#accesses.push({ ...shared, ...origin, runs: this.#graph.runsOf(within), ...own });
    }
  }
}

/** Returns what a call of an unknown function may keep: the element of a collection, or the result of a loader. */
function keptBy({ name, args }: CallSite, flow: ValueFlow, runsOf: (callable: Callable) => Runs): Term[] {
  if (MUTATORS.has(name)) return args.flat();
  const loaders = name === "then" ? [] : flow.callables(args.flat()).filter((one) => runsOf(one) === "driver");
  return loaders.flatMap(({ result }) => termsOf(result));
}

interface CallGraph {
  runsOf(callable: Callable): Runs;
  /** The functions whose result a caller drops. */
  readonly ignored: ReadonlySet<Callable>;
}

function callGraph(files: readonly SourceIndex[], calls: readonly CallSite[], flow: ValueFlow): CallGraph {
  const callerToCallees = new Map<Callable, Callable[]>();
  const ignored = new Set<Callable>();
  const sent = { task: [] as Callable[], either: [] as Callable[] };
  const deferred = new Map<Callable, Callable[]>();
  for (const { name, callee, args, result, within } of calls) {
    const callees = flow.callables(callee);
    const callbacks = flow.callables(args.flat());
    // An RDD's `map` does nothing unless its result is used.
    const isEither = OPERATORS_OR_ARRAY_METHODS.test(name) && result !== "dropped";
    const isOperator = OPERATORS.test(name) && (name !== "setup" || callees.length === 0);
    if (isOperator || isEither) sent[isOperator ? "task" : "either"].push(...callbacks);
    else append(name === "forEach" ? callerToCallees : deferred, within, callbacks);
    append(callerToCallees, within, callees);
    if (!isDropped(result)) continue;
    for (const one of [...callees, ...(IGNORES_RESULT.test(name) ? callbacks : [])]) ignored.add(one);
  }
  const called = (caller: Callable) => callerToCallees.get(caller) ?? [];
  const used = (caller: Callable) => [...called(caller), ...(deferred.get(caller) ?? [])];
  const tops = files.map(({ top }) => top);
  const inTasks = reachable(sent.task, (caller) => [...used(caller), ...caller.inner]);
  const inEither = reachable(sent.either, (caller) => [...used(caller), ...caller.inner]);
  // A framework may call any function that is not known to be sent.
  const others = [...reachable(tops, ({ inner }) => inner)].filter((one) => !inTasks.has(one) && !inEither.has(one));
  const atLoad = reachable(tops, called);
  const onDriver = reachable(others, used);
  const runsOf = (one: Callable): Runs =>
    atLoad.has(one) ? "load" : onDriver.has(one) ? "driver" : inTasks.has(one) ? "task" : "either";
  return { runsOf, ignored };
}

function append<K, V>(map: Map<K, V[]>, key: K, values: readonly V[]): void {
  if (!map.has(key)) map.set(key, []);
  map.get(key)?.push(...values);
}

/** Rollup repeats the imports of a chunk in the chunks that import it, without their names, only so that they load earlier. */
function isBoundElsewhere(specifier: string, own: SourceIndex, files: readonly SourceIndex[]): boolean {
  const importsOf = ({ loads, file }: SourceIndex) => {
    const keys = loads.flatMap((load) =>
      load.isPackage || load.kind !== "import" ? [] : moduleKey(load.specifier, file.path),
    );
    return files.filter((other) => keys.includes(moduleKey(other.file.path, "")));
  };
  const isBound = (load: LoadSite) => load.specifier === specifier && load.kind === "import" && !load.isForEffects;
  return [...reachable(importsOf(own), importsOf)].some(({ loads }) => loads.some(isBound));
}
