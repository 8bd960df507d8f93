"""The carriers of bench/rdd/summaries.ts on Spark's RDDs. Prints the median seconds of the warm runs."""

import heapq
import math
import statistics
import sys
import time

from pyspark import SparkContext

DELAY, CARRIER, PLANE = 5, 9, 11


def worst_of(flights):
    return heapq.nlargest(3, flights, key=lambda flight: float(flight[DELAY]))


def add(state, flight):
    count, delays, planes, worst = state
    planes.add(flight[PLANE])
    if flight[DELAY] != "NA":
        delay = float(flight[DELAY])
        delays.append(delay)
        if len(worst) < 3 or delay > float(worst[2][DELAY]):
            worst = worst_of(worst + [flight])
    return count + 1, delays, planes, worst


def merge(a, b):
    return a[0] + b[0], a[1] + b[1], a[2] | b[2], worst_of(a[3] + b[3])


def finish(state):
    count, delays, planes, worst = state
    delays.sort()
    at = 0.9 * (len(delays) - 1)
    p90 = delays[math.floor(at)] * (1 - at % 1) + delays[math.ceil(at)] * (at % 1)
    return count, sum(delays) / len(delays), p90, len(planes), worst


sc = SparkContext("local[*]", "summaries")
sc.setLogLevel("ERROR")
flights = sc.textFile(sys.argv[1]).filter(lambda line: not line.startswith("year")).map(lambda line: line.split(","))
times = []
for _ in range(int(sys.argv[2]) + 1):
    start = time.perf_counter()
    flights.keyBy(lambda flight: flight[CARRIER]).aggregateByKey((0, [], set(), []), add, merge).mapValues(finish).collect()
    times.append(time.perf_counter() - start)
sc.stop()
print(statistics.median(times[1:]))
