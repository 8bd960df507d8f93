"""Runs the scripts of scripts.ts and frame-scripts.ts, which it reads from standard input, on Spark's Structured Streaming."""

import json
import os
import sys
import tempfile
from datetime import datetime

import pandas as pd
from pyspark.sql import SparkSession
from pyspark.sql import functions as F


def timed(events, delay="3 seconds"):
    return events.withWatermark("at", delay)


def flat(totals, window="window"):
    return totals.select("key", F.unix_millis(f"{window}.start"), F.unix_millis(f"{window}.end"), totals.columns[-1])


def tumbling(events):
    return events.groupBy("key", F.window("at", "5 seconds")).count()


def side(events, name, delay):
    return timed(events.filter(F.col("side") == name), delay)


def join(events, join_type):
    left = side(events, "left", "3 seconds").selectExpr("id AS l_id", "key AS l_key", "at AS l_at")
    right = side(events, "right", "2 seconds").selectExpr("id AS r_id", "key AS r_key", "at AS r_at")
    condition = "l_key = r_key AND r_at >= l_at - INTERVAL 2 SECONDS AND r_at <= l_at + INTERVAL 4 SECONDS"
    return left.join(right, F.expr(condition), join_type).select("l_id", "r_id")


def with_state(events, logic, output_mode, timeout="EventTimeTimeout"):
    """Runs one of the functions of keyed-state.ts, and reports each call as `withState` does there."""

    def call(key, frames, state):
        rows = [] if state.hasTimedOut else [row for frame in frames for row in frame.itertuples()]
        count, last = state.get if state.exists else (0, 0)
        report = [key[0], state.hasTimedOut, len(rows), count if state.exists else -1]
        logic(rows, state, count + len(rows), int(max([last] + [row.time for row in rows])))
        yield pd.DataFrame([report], columns=["key", "timedOut", "rows", "previous"])

    output = "key string, timedOut boolean, rows long, previous long"
    return events.groupBy("key").applyInPandasWithState(call, output, "count long, last long", output_mode, timeout)


def expire(rows, state, count, last):
    if state.hasTimedOut:
        state.remove()
    else:
        state.update((count, last))
        state.setTimeoutTimestamp(last + 2000)


def keep(rows, state, count, last):
    # GroupState documents that each call clears the timeout, but PySpark 4.3 stores that only if the state is updated
    # too. Otherwise the timeout fires again in every batch. A call without rows therefore writes the same state again.
    state.update((count, last))
    if any(row.side == "left" for row in rows):
        state.setTimeoutTimestamp(last + 6000)


def remind(rows, state, count, last):
    if rows:
        state.update((count, last))
        state.setTimeoutTimestamp(last + 2000)
    elif state.exists:
        state.remove()
        state.setTimeoutTimestamp(last + 9000)
    else:
        state.remove()


def remove_at_four(rows, state, count, last):
    if count >= 4:
        state.remove()
    else:
        state.update((count, last))


QUERIES = {
    "tumblingAppend": lambda e: flat(tumbling(timed(e))),
    "slidingUpdate": lambda e: flat(timed(e).groupBy("key", F.window("at", "6 seconds", "4 seconds")).sum("id")),
    "tumblingComplete": lambda e: flat(tumbling(timed(e))),
    "keyUpdate": lambda e: e.groupBy("key").max("time"),
    "chainedWindows": lambda e: flat(tumbling(timed(e)).groupBy("key", F.window("window", "10 seconds")).count()),
    "sessions": lambda e: flat(timed(e).groupBy("key", F.session_window("at", "2 seconds")).count(), "session_window"),
    "deduplicate": lambda e: e.dropDuplicates(["key", "side"]).select("key", "side"),
    "deduplicateWithinWatermark": lambda e: timed(e).dropDuplicatesWithinWatermark(["key"]).select("id"),
    "unionOfWatermarks": lambda e: flat(tumbling(side(e, "left", "1 second").union(side(e, "right", "4 seconds")))),
    "innerJoin": lambda e: join(e, "inner"),
    "leftOuterJoin": lambda e: join(e, "leftOuter"),
    "stateTimeoutEdges": lambda e: with_state(timed(e), expire, "append"),
    "stateTimeoutSetByTimeout": lambda e: with_state(timed(e), remind, "append"),
    "stateExpiresAppend": lambda e: with_state(timed(e), expire, "append"),
    "stateExpiresUpdate": lambda e: with_state(timed(e), expire, "update"),
    "stateOutlivesTimeout": lambda e: with_state(timed(e), keep, "update"),
    "stateWithoutWatermark": lambda e: with_state(e, remove_at_four, "update", "NoTimeout"),
}


def text(*names):
    return [F.col(name).cast("string") for name in names]


def parse(lines, schema):
    return lines.select(F.from_json("value", schema).alias("parsed")).select("parsed.*")


def clean_flights(lines):
    airports = lines.sparkSession.read.csv(sys.argv[2], header=True).selectExpr("iata AS origin", "city")
    flights = parse(lines, "id int, at timestamp, origin string, delay int").where("id IS NOT NULL AND at IS NOT NULL")
    return timed(flights, "1 hour").dropDuplicatesWithinWatermark(["id"]).join(airports, "origin")


def delays(flights):
    groups = flights.groupBy(F.window("at", "1 hour"), "origin", "city")
    totals = groups.agg(F.count("*").alias("n"), F.round(F.avg("delay"), 2).alias("mean"), F.max("delay").alias("worst"))
    return totals.select("origin", *text("window.start"), "n", "mean", "worst")


def sliding_window(payments):
    totals = timed(payments).groupBy(F.window("at", "6 seconds", "4 seconds")).agg(F.sum("id").alias("total"))
    return totals.select(*text("window.start", "window.end"), "total")


def exact_totals(payments):
    exact = [F.sum("amount"), F.avg("amount"), F.sum("big"), F.min("at"), F.max("at")]
    as_text = [total.cast("string") for total in exact]
    return payments.groupBy("key").agg(F.count("amount"), *as_text, F.avg("big"), F.stddev("id"))


def overall(payments):
    return payments.where("id >= 12").agg(F.count("*"), F.sum("id"), F.avg("id"), F.min("key"))


def count_per_window(payments):
    return payments.groupBy(F.window("at", "5 seconds")).count().select(*text("window.start"), "count")


FRAME_QUERIES = {
    "flights": lambda f: f.select("id", "delay", "city"),
    "delaysAppend": delays,
    "delaysUpdate": delays,
    "delaysComplete": delays,
    "slidingWindow": sliding_window,
    "exactTotalsByKey": exact_totals,
    "overallComplete": overall,
    "overallUpdate": overall,
    "windowWithNullTimes": lambda p: count_per_window(timed(p)),
    "duplicatesById": lambda p: timed(p).dropDuplicates(["id"]).select("id", *text("at")),
    "duplicatesByKeyAndTime": lambda p: timed(p).dropDuplicates(["key", "at"]).select("id", *text("at")),
    "duplicatesWithinWatermark": lambda p: timed(p).dropDuplicatesWithinWatermark(["id"]).select("id", *text("at")),
    "groupByEventTime": lambda p: timed(p).groupBy("at").count().select(*text("at"), "count"),
    "filterAfterWatermark": lambda p: count_per_window(timed(p).where("key = 'a'")),
    "timeFilterAfterWatermark": lambda p: count_per_window(timed(p).where("second(at) < 45")),
}

INPUTS = {
    "events": lambda lines: parse(lines, "id long, key string, side string, time long").withColumn(
        "at", F.timestamp_millis("time")
    ),
    "payments": lambda lines: parse(lines, "id int, key string, amount decimal(18, 2), big long, at timestamp"),
    "flights": clean_flights,
}


def watermark_of(progress):
    """Spark reports the epoch, or nothing, if there is no watermark yet."""
    text = progress.get("eventTime", {}).get("watermark", "1970-01-01T00:00:00Z")
    return round(datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp() * 1000) or None


def run(spark, script, directory):
    os.mkdir(f"{directory}/input")
    source = INPUTS[script["input"]](spark.readStream.text(f"{directory}/input"))
    stream = (QUERIES | FRAME_QUERIES)[script["name"]](source)
    rows, reports = {}, {}

    def start():
        writer = stream.writeStream.outputMode(script["outputMode"]).option("checkpointLocation", f"{directory}/state")
        return writer.foreachBatch(lambda batch, id: rows.update({id: [list(row) for row in batch.collect()]})).start()

    def stop(query):
        query.stop()
        for progress in (json.loads(each.json) for each in query.recentProgress):
            if "addBatch" in progress["durationMs"]:
                reports[progress["batchId"]] = progress

    query = start()
    for index, step in enumerate(script["steps"]):
        if index == script["restartBefore"]:
            stop(query)
            query = start()
        with open(f"{directory}/draft", "w") as draft:
            draft.writelines(line + "\n" for line in step)
        os.rename(f"{directory}/draft", f"{directory}/input/{index}.json")
        # The first call can be answered by a listing that began before the file appeared.
        query.processAllAvailable()
        query.processAllAvailable()
    stop(query)
    return [
        {
            "batchId": id,
            "rows": rows[id],
            "watermark": watermark_of(progress),
            "numStateRows": sum(each["numRowsTotal"] for each in progress["stateOperators"]),
            "numRowsDroppedByWatermark": sum(each["numRowsDroppedByWatermark"] for each in progress["stateOperators"]),
        }
        for id, progress in sorted(reports.items())
    ]


def main():
    builder = SparkSession.builder.master("local[1]").config("spark.ui.enabled", "false")
    builder = builder.config("spark.driver.extraJavaOptions", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
    builder = builder.config("spark.sql.streaming.pollingDelay", "100ms").config("spark.driver.host", "127.0.0.1")
    builder = builder.config("spark.sql.session.timeZone", "UTC")
    spark = builder.config("spark.sql.shuffle.partitions", "1").getOrCreate()
    spark.sparkContext.setLogLevel("ERROR")
    with open(sys.argv[1]) as recorded:
        answers = json.load(recorded)
    for script in json.load(sys.stdin):
        with tempfile.TemporaryDirectory() as directory:
            answers[script["name"]] = run(spark, script, directory)
        print(script["name"], flush=True)
    with open(sys.argv[1], "w") as output:
        json.dump(answers, output)


main()
