/** A sample library that imports another library. */
import { Greeting } from "volley/greeting";

export const greeting = new Greeting();
