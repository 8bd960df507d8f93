/**
 * `dividend % divisor`, to the last bit. Beyond int32 V8 leaves that to an instruction or a library that takes seven times as long as a division.
 *
 * Below 2^53 the quotient of a whole divisor is never rounded up to the next whole number, and product and difference are exact.
 */
export function remainder(dividend: number, divisor: number): number {
  const isExact =
    typeof dividend === "number" && dividend > 0 && dividend < 2 ** 53 && isInteger(divisor) && divisor > 0;
  return isExact ? dividend - floor(dividend / divisor) * divisor : dividend % divisor;
}

// As they were before any user's code ran: the operator calls neither.
const { floor } = Math;
const { isInteger } = Number;
