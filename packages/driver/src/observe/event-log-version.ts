/** The version of the event schema. See `events.ts` for when to increment it. */
export const EVENT_LOG_VERSION = 1;
