/** Converts between values in this process and the inspector's remote object ids. */

import { assert } from "@volley/engine/lib/assert.js";
import { globalOf, mainGlobal } from "./global-objects.js";

export interface RemoteObject {
  readonly objectId?: string;
  readonly value?: unknown;
  readonly unserializableValue?: string;
}

export interface RemoteProperty {
  readonly name: string;
  readonly value?: RemoteObject;
}

interface Properties {
  readonly internal: readonly RemoteProperty[];
  readonly privates: readonly RemoteProperty[];
  readonly own: readonly RemoteProperty[];
}

/** Passes values to and from the inspector. */
interface Handover {
  subject: unknown;
  result: unknown;
}

/** The global name through which V8 finds the slot. It is only defined while a call needs it. */
export const SLOT_NAME = "__volleyCaptureSlot";

/** The object group of one capture. The slot itself outlives it. */
export const GROUP = "volley-capture";

export type Post = <T>(method: string, params?: object) => T;

export class RemoteObjects {
  readonly slot: Handover = { subject: undefined, result: undefined };
  readonly #post: Post;
  #slotId: string | undefined;
  /**
   * The slot's id in the current capture's object group, so that objects found through it are released with the group.
   */
  #currentSlotId: string | undefined;

  constructor(post: Post) {
    this.#post = post;
  }

  release(): void {
    this.#post("Runtime.releaseObjectGroup", { objectGroup: GROUP });
    this.#currentSlotId = undefined;
  }

  /**
   * `inside` is a function whose code also needs the slot. Under a test runner, it may have a different global object.
   */
  withGlobalSlot<T>(run: () => T, inside?: Function): T {
    const globals = new Set([mainGlobal(), inside === undefined ? mainGlobal() : globalOf(inside)]);
    for (const global of globals)
      Object.defineProperty(global, SLOT_NAME, { value: this.slot, configurable: true, enumerable: false });
    try {
      return run();
    } finally {
      for (const global of globals) Reflect.deleteProperty(global, SLOT_NAME);
    }
  }

  /**
   * Reads the id as a property, because a call would make V8 compile a new script and report it while the Debugger
   * domain is enabled.
   */
  idOf(value: unknown): string {
    this.slot.subject = value;
    const subject = this.#propertiesOf(this.#currentSlot()).own.find(({ name }) => name === "subject");
    this.slot.subject = undefined;
    assert(subject?.value?.objectId !== undefined, "an object has an id");
    return subject.value.objectId;
  }

  /** Resolves remote objects to their live values. */
  live(objects: readonly RemoteObject[]): unknown[] {
    this.#post("Runtime.callFunctionOn", {
      objectId: this.#currentSlot(),
      functionDeclaration: "function(...all){this.result=all}",
      objectGroup: GROUP,
      arguments: objects.map(({ objectId, value, unserializableValue }) =>
        objectId !== undefined ? { objectId } : unserializableValue !== undefined ? { unserializableValue } : { value },
      ),
    });
    const { result } = this.slot;
    this.slot.result = undefined;
    return result as unknown[];
  }

  properties(value: object): Properties {
    return this.#propertiesOf(this.idOf(value));
  }

  /** A batch version of `properties` that saves one request per value. */
  propertiesOfEach(values: readonly object[]): Properties[] {
    const ids = this.#post<{ result: RemoteProperty[] }>("Runtime.getProperties", {
      objectId: this.idOf(values),
      ownProperties: true,
    }).result;
    return values.map((_, index) => {
      const id = ids[index]?.value?.objectId;
      assert(id !== undefined, "elements come first, in their order");
      return this.#propertiesOf(id);
    });
  }

  #propertiesOf(objectId: string): Properties {
    const answer = this.#post<{
      result?: RemoteProperty[];
      internalProperties?: RemoteProperty[];
      privateProperties?: RemoteProperty[];
    }>("Runtime.getProperties", { objectId, ownProperties: true, nonIndexedPropertiesOnly: true });
    return {
      internal: answer.internalProperties ?? [],
      privates: answer.privateProperties ?? [],
      own: answer.result ?? [],
    };
  }

  #currentSlot(): string {
    this.#slotId ??= this.withGlobalSlot(
      () => this.#post<{ result: RemoteObject }>("Runtime.evaluate", { expression: SLOT_NAME }).result.objectId,
    );
    this.#currentSlotId ??= this.#post<{ result: RemoteObject }>("Runtime.callFunctionOn", {
      objectId: this.#slotId,
      functionDeclaration: "function(){return this}",
      objectGroup: GROUP,
    }).result.objectId;
    assert(this.#currentSlotId !== undefined, "the slot is an object");
    return this.#currentSlotId;
  }
}
