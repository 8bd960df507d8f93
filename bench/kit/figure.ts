/** A measurement and its goal. */
export interface Figure {
  readonly name: string;
  readonly value: number;
  readonly unit: string;
  /** The maximum acceptable value. */
  readonly goal: number;
  readonly note?: string;
}

export const FIGURE_HEADINGS = ["| figure | measured | goal | reached | |", "|---|---|---|---|---|"];

export function figureRow({ name, value, unit, goal, note }: Figure): string {
  const digits = value < 10 ? 2 : value < 100 ? 1 : 0;
  return `| ${name} | ${value.toFixed(digits)} ${unit} | ${goal} ${unit} | ${value <= goal ? "yes" : "no"} | ${note ?? ""} |`;
}
