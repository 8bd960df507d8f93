/** The ids of one graph are all safe integers, all bigints or all strings. They are ordered by `<`. */
export type VertexId = number | bigint | string;

/** A directed edge. */
export interface Edge<Id, E> {
  /** The id of the source vertex. */
  readonly srcId: Id;
  /** The id of the destination vertex. */
  readonly dstId: Id;
  /** The edge's attribute. */
  readonly attr: E;
}

/** An edge with the attributes of its two vertices. */
export interface EdgeTriplet<Id, V, E> extends Edge<Id, E> {
  /** The attribute of the source vertex. */
  readonly srcAttr: V;
  /** The attribute of the destination vertex. */
  readonly dstAttr: V;
}

/** The argument of `sendMsg`. The object is reused for the next edge, so it is valid only during the call. */
export interface EdgeContext<Id, V, E, M> extends EdgeTriplet<Id, V, E> {
  /** Sends a message to the source vertex. */
  readonly sendToSrc: (message: M) => void;
  /** Sends a message to the destination vertex. */
  readonly sendToDst: (message: M) => void;
}

/** Selects the edges that send messages, by whether the source ("out") or the destination ("in") received one. */
export type ActiveDirection = "out" | "in" | "either" | "both";

/** Defines the messages that edges send to their vertices. */
export interface Messaging<Id, V, E, M> {
  /** Sends any number of messages along an edge. */
  readonly sendMsg: (edge: EdgeContext<Id, V, E, M>) => void;
  /** Merges two messages to the same vertex. It must be commutative and associative. */
  readonly mergeMsg: (a: M, b: M) => M;
}
