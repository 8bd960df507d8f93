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
