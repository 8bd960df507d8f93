/** Sizes that both ends of a connection must agree on. */

/** Larger results stay on the executor as a block. Smaller ones are sent inline in the report. */
export const INLINE_RESULT_BYTES_MAX = 256 << 10;
/** Reports are buffered in full, so an executor with more data sends several. */
export const REPORT_BYTES_MAX = 256 << 20;
/** A launch request includes closure envelopes, which hold captured values too small to be broadcast. */
export const LAUNCH_BYTES_MAX = 512 << 20;
/** The limit for plain JSON control messages: kills, removals, registrations and location lookups. */
export const CONTROL_BYTES_MAX = 1 << 20;
/** Larger broadcasts are split into pieces of this size, like Spark's broadcast.blockSize. */
export const BROADCAST_PIECE_BYTES = 4 << 20;
/** The limit for a block sent from one executor to another in a single request. */
export const MOVED_BLOCK_BYTES_MAX = 2 ** 32 - 1;
/** The limit for a map output's index, enough for a million reduce partitions. */
export const MAP_OUTPUT_INDEX_BYTES_MAX = 32 << 20;
/** The maximum JSON nesting depth of any message. Deeper input is rejected before it is parsed. */
export const JSON_DEPTH_MAX = 64;
/** zlib's crc32 of a served block, in decimal. */
export const CRC_HEADER = "x-volley-crc32";
/** The further reduce partitions that one request for segments can ask for. */
export const READ_AHEAD_MAX = 15;
/** The permits of a rate limit that one request can ask for. */
export const PERMITS_MAX = 2_000;
/** The files of memoized results that one request can remove. */
export const MEMO_FILES_MAX = 256;
/** The frames of a running task's stack that are reported, enough to reach the user's code below a library's. */
export const STACK_FRAMES_MAX = 100;
