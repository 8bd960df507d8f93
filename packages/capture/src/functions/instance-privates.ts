/**
 * Reads the private fields of an instance through the inspector and assigns them to the classes in its prototype chain.
 */

import { types } from "node:util";
import type { CaptureRun } from "../graph/capture-run.js";
import type { GraphNode } from "../graph/graph.js";
import { originalPrototypeOf } from "../values/linked-prototypes.js";
import { unserializableInstance } from "../values/unserializable.js";
import type { FunctionCapturer } from "./function-nodes.js";

export interface OwnedPrivates {
  readonly owner: Function;
  readonly values: readonly unknown[];
}

export class InstancePrivates {
  readonly #run: CaptureRun;
  readonly #functions: FunctionCapturer;

  constructor(run: CaptureRun, functions: FunctionCapturer) {
    this.#run = run;
    this.#functions = functions;
  }

  /**
   * For each class in the chain that has private instance members, base class first, returns its private field values
   * in declaration order.
   */
  of(node: GraphNode, value: object): OwnedPrivates[] {
    const owners = this.#classesWithPrivateMembers(value);
    if (owners.length === 0) return [];
    const { graph, inspector } = this.#run;
    const fields = inspector.privateFields(value);
    return owners.map(({ constructor, names }) => {
      const byReference = this.#functions.isByReference(constructor);
      if (byReference) {
        const url = this.#functions.urlOf(constructor);
        const problem = url.startsWith("node:") ? unserializableInstance(constructor) : undefined;
        if (problem !== undefined) throw this.#run.captureError(node, problem);
        this.#run.packages.requestPackage(url);
        throw this.#run.captureError(node, {
          what: `an instance of the package's class ${constructor.name}, which has private fields`,
          hint: "Create the instance inside the function, in vc.setup(() => ...), or in vc.resource if the driver must not create it.",
        });
      }
      graph.reach(constructor, node, { kind: "silent" });
      const values = names.map((name) => {
        const at = fields.findIndex((field) => field.name === name);
        const found = at < 0 ? undefined : fields.splice(at, 1)[0];
        graph.reach(found?.value, node, { kind: "property", key: name });
        return found?.value;
      });
      return { owner: constructor, values };
    });
  }

  #classesWithPrivateMembers(value: object): { constructor: Function; names: readonly string[] }[] {
    const found: { constructor: Function; names: readonly string[] }[] = [];
    let prototype = originalPrototypeOf(value);
    while (
      prototype !== null &&
      prototype !== Object.prototype &&
      prototype !== Array.prototype &&
      !types.isProxy(prototype)
    ) {
      const constructor: unknown = Object.getOwnPropertyDescriptor(prototype, "constructor")?.value;
      const names = typeof constructor === "function" ? this.#functions.privateFieldsOf(constructor) : undefined;
      if (names !== undefined) found.unshift({ constructor: constructor as Function, names });
      prototype = Object.getPrototypeOf(prototype) as object | null;
    }
    return found;
  }
}
