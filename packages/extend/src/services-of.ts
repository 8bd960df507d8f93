import { showValue } from "@volley/engine/lib/show-value.js";
import { throwInvalid } from "@volley/engine/rdd/arguments.js";
import type { ContextOfRdds, RddServices } from "@volley/engine/rdd/rdd-context.js";

/** Returns the services behind a VolleyContext, which its published type does not show. */
export function servicesOf(context: ContextOfRdds, method: string): RddServices {
  const services: RddServices | undefined = Object(context).services;
  if (services?.context !== context || services === undefined)
    throwInvalid(`${method} takes a VolleyContext, not ${showValue(context)}`);
  return services;
}
