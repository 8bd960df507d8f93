/** A same-thread node:inspector session, which responds synchronously, before `post` returns. */

import { Session } from "node:inspector";
import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";

export function connectedSession(): Session {
  const session = new Session();
  try {
    session.connect();
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    if (code !== "ERR_ACCESS_DENIED" && code !== "ERR_INSPECTOR_NOT_AVAILABLE") throw cause;
    throw new VolleyError(
      "CLOSURE_CAPTURE",
      `Volley reads captured variables through node:inspector, which this process is not allowed to use (${message}); allow it (--allow-inspector), or run without Node's permission model`,
      { cause },
    );
  }
  return session;
}

export function postSync<T>(session: Session, method: string, params: object = {}): T {
  let failure: Error | undefined;
  let answer: unknown;
  let isAnswered = false;
  // An error thrown inside the callback would be swallowed, so it is stored and thrown afterwards.
  const post = session.post as (
    method: string,
    params: object,
    done: (error: Error | null, result: unknown) => void,
  ) => void;
  post.call(session, method, params, (error, result) => {
    failure = error ?? undefined;
    answer = result;
    isAnswered = true;
  });
  if (failure !== undefined && /Cannot find (default execution )?context/.test(failure.message))
    throw new VolleyError(
      "CLOSURE_CAPTURE",
      "Volley cannot read captured variables, because Node has shut down its inspector. It does so when a process sends " +
        "itself a signal that has no listener. Add one with process.on, or send the signal from another process",
      { cause: failure },
    );
  if (failure !== undefined) throw new Error(`${method}: ${failure.message}`);
  assert(isAnswered, `${method} responds synchronously`);
  return answer as T;
}
