/** An inspector session from the executor's main thread to a slot. It stays inside the process, and opens no port. */

import { EventEmitter, once } from "node:events";
import { type Debugger, type Runtime, Session } from "node:inspector";

/** A thread that runs JavaScript or is idle answers at once. One that is silent for this long is in native code. */
const FIRST_ANSWER_MS = 2_000;
/** The limit for a whole session, which is well below the driver's limit for a request. */
const SESSION_MS = 8_000;
/** A statement that takes longer is in native code, such as a regular expression. */
const STEP_MS = 500;

/** The thread has not answered in time, or has refused a command, for example because it is exiting. */
class InspectionFailed extends Error {}

export class ThreadSession {
  /** Emits the thread's notifications under their methods, and its replies under their ids. */
  readonly messages = new EventEmitter();
  readonly #session = new Session();
  readonly #deadline = AbortSignal.timeout(SESSION_MS);
  #sessionId = "";
  #lastId = 0;

  /** Resolves with undefined if the thread does not answer. The thread runs on afterwards, even if `use` has paused it. */
  static async with<T>(threadId: number, use: (session: ThreadSession) => Promise<T>): Promise<T | undefined> {
    const session = new ThreadSession();
    try {
      await session.#attach(threadId);
      return await use(session);
    } catch (error) {
      if (error instanceof InspectionFailed) return undefined;
      throw error;
    } finally {
      session.#send("Debugger.disable", {});
      session.#session.disconnect();
    }
  }

  async call<T>(method: string, params: object = {}, signal = this.#deadline): Promise<T> {
    const { result } = await this.next<{ result?: T }>(String(this.#send(method, params)), signal);
    if (result === undefined) throw new InspectionFailed(`${method} was refused`);
    return result;
  }

  /** Returns the value of a global expression, which must be JSON. */
  async evaluate(expression: string): Promise<unknown> {
    const params = { expression, returnByValue: true, silent: true };
    const { result, exceptionDetails } = await this.call<Runtime.EvaluateReturnType>("Runtime.evaluate", params);
    if (exceptionDetails !== undefined) throw new InspectionFailed(exceptionDetails.text);
    return result.value;
  }

  /** Lets a paused thread run one statement, and returns its frames. There are none if the statement does not end in time. */
  async step(): Promise<Debugger.CallFrame[]> {
    const paused = this.next<Debugger.PausedEventDataType>("Debugger.paused", AbortSignal.timeout(STEP_MS));
    this.#send("Debugger.stepInto", {});
    return paused.then(
      ({ callFrames }) => callFrames,
      () => [],
    );
  }

  /** Waits for the next message of this name. */
  async next<T>(name: string, signal = this.#deadline): Promise<T> {
    const [message] = await once(this.messages, name, { signal }).catch((cause: unknown) => {
      throw new InspectionFailed("the thread has not answered", { cause });
    });
    return message;
  }

  async #attach(threadId: number): Promise<void> {
    this.#session.connect();
    this.#session.on("NodeWorker.attachedToWorker", ({ params }) => {
      // `workerId` only counts the workers of this session.
      if (params.workerInfo.title.startsWith(`[worker ${threadId}]`)) this.#sessionId = params.sessionId;
    });
    this.#session.on("NodeWorker.receivedMessageFromWorker", ({ params }) => {
      const message = JSON.parse(params.message) as { id?: number; method?: string; params?: unknown };
      // This listener can interrupt any code of the main thread.
      setImmediate(() => this.messages.emit(message.method ?? String(message.id), message.params ?? message));
    });
    this.#session.post("NodeWorker.enable", { waitForDebuggerOnStart: false });
    await this.call("Runtime.getIsolateId", {}, AbortSignal.timeout(FIRST_ANSWER_MS));
  }

  #send(method: string, params: object): number {
    this.#lastId++;
    const message = JSON.stringify({ id: this.#lastId, method, params });
    this.#session.post("NodeWorker.sendMessageToWorker", { sessionId: this.#sessionId, message });
    return this.#lastId;
  }
}
