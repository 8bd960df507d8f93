/** The largest signed 32-bit integer. It limits the offsets of Arrow and the delays of Node's timers, in milliseconds. */
export const INT32_MAX = 2 ** 31 - 1;
