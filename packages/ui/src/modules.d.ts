declare module "*.css";

/** The part of d3-flame-graph that the pages use. The package has no types. */
declare module "d3-flame-graph" {
  interface Chart<T> {
    (selection: unknown): void;
    width(pixels: number): this;
    cellHeight(pixels: number): this;
    minFrameSize(pixels: number): this;
    transitionDuration(milliseconds: number): this;
    inverted(isInverted: boolean): this;
    setColorMapper(colorOf: (node: { data: T }) => string): this;
    setLabelHandler(labelOf: (node: { data: T }) => string): this;
    destroy(): this;
  }
  export default function flamegraph<T>(): Chart<T>;
}
