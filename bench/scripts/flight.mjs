/** The 19 columns of nycflights13. */
import { z } from "zod";

const count = z.int();
const minutes = z.int().nullable();

export const Flight = z.object({
  ...{ year: count, month: count, day: count, dep_time: minutes, sched_dep_time: count, dep_delay: minutes },
  ...{ arr_time: minutes, sched_arr_time: count, arr_delay: minutes, carrier: z.string(), flight: count },
  ...{ tailnum: z.string(), origin: z.string(), dest: z.string(), air_time: minutes, distance: count },
  ...{ hour: count, minute: count, time_hour: z.date() },
});

/** The nested JSON lines of bench/files/inputs.ts. */
export const Booking = z.object({
  ...{ id: z.string(), revision: count, time: z.string(), carrier: z.string() },
  flight: z.object({ number: count, tailnum: z.string(), delay: minutes }),
  route: z.object({ origin: z.string(), dest: z.string(), miles: count }),
  club: z.object({ name: z.string(), league: z.string(), rival: z.string() }),
  tickets: z.array(z.object({ seat: z.string(), cents: count, bags: count })),
});
