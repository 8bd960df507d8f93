"""Writes and reads records with Confluent's serializers. Arguments: brokers, registry URL, a directory, and a command."""

import json
import sys
from datetime import date, datetime, timezone
from decimal import Decimal
from pathlib import Path

import grpc_tools
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import SerializationContext
from grpc_tools import protoc

brokers, url, directory, command, *arguments = sys.argv[1:]
registry = SchemaRegistryClient({"url": url, "basic.auth.user.info": "app:registry-secret-41"})
AT = datetime(2026, 1, 2, 3, 4, 5, 123456, timezone.utc)

ORDER = {"type": "record", "name": "Order", "namespace": "shop", "fields": [
    {"name": "id", "type": "long"},
    {"name": "total", "type": {"type": "bytes", "logicalType": "decimal", "precision": 12, "scale": 2}},
    {"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}},
    {"name": "day", "type": {"type": "int", "logicalType": "date"}},
    {"name": "state", "type": {"type": "enum", "name": "State", "symbols": ["OPEN", "PAID"]}},
    {"name": "tags", "type": {"type": "map", "values": ["null", "int", "string"]}},
    {"name": "sizes", "type": {"type": "array", "items": "double"}},
    {"name": "raw", "type": "bytes"},
    {"name": "parent", "type": ["null", "Order"], "default": None},
]}
PLACE = 'syntax = "proto3"; package shop; message Place { string city = 1; }'
EVENTS = """syntax = "proto3"; package shop;
import "place.proto"; import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
message First { int32 n = 1; }
message Outer {
  message Event {
    enum Kind { VIEW = 0; BUY = 1; }
    int64 event_id = 1; uint64 big = 2; Kind kind = 3; google.protobuf.Timestamp at = 4; Place place = 5;
    map<int64, string> names = 6; repeated sint32 deltas = 7; optional int32 rank = 8; google.protobuf.StringValue note = 9;
    oneof payment { string card = 10; bytes token = 11; }
    string text = 12;
  }
}"""


def write():
    producer = Producer({"bootstrap.servers": brokers})

    def send(topic, serializer, value, key=None, damage=lambda data: data):
        producer.produce(topic, damage(serializer(value, SerializationContext(topic, "value"))), key, partition=0)

    avro = AvroSerializer(registry, json.dumps(ORDER))
    first = {"id": 2**53 + 1, "total": Decimal("-19.99"), "at": AT, "day": date(1969, 12, 31), "state": "PAID",
             "tags": {"__proto__": 1, "b": "x", "c": None}, "sizes": [1.5], "raw": b"\x00\xff", "parent": None}
    second = {**first, "id": -(2**63), "tags": {}, "sizes": [], "parent": first}
    send("avro", avro, first, AvroSerializer(registry, '"long"')(7, SerializationContext("avro", "key")))
    send("avro", avro, second)
    send("avro", avro, None)
    for damage in [
        lambda data: data,
        lambda data: b"\x01" + data[1:],
        lambda data: b"\x00\x00\x00\x30\x39" + data[5:],
        lambda data: data[:-3],
        # The count of the map's entries becomes 2^30.
        lambda data: data[: data.index(b"\x06\x12__proto__")] + b"\x80\x80\x80\x80\x08",
    ]:
        send("damaged", avro, first, damage=damage)
    send("damaged", avro, second)

    for name, text in [("place.proto", PLACE), ("events.proto", EVENTS)]:
        Path(directory, name).write_text(text)
    includes = [f"-I{directory}", f"-I{Path(grpc_tools.__file__).parent / '_proto'}"]
    assert protoc.main(["protoc", *includes, f"--python_out={directory}", "place.proto", "events.proto"]) == 0
    sys.path.insert(0, directory)
    from events_pb2 import First, Outer

    registry.register_schema("place.proto", Schema(PLACE, "PROTOBUF"))
    registry.register_schema("protobuf-value", Schema(EVENTS, "PROTOBUF", [SchemaReference("place.proto", "place.proto", 1)]))
    event = Outer.Event(event_id=-(2**53) - 1, big=2**64 - 1, kind=1, at=AT.replace(microsecond=123000), place={"city": "Oslo"},
                        names={-5: "a", 12345678: "b"}, deltas=[-1, 2], rank=0, note={"value": ""}, token=b"\x01", text="complete")
    events = ProtobufSerializer(Outer.Event, registry)
    send("protobuf", events, event)
    send("protobuf", events, Outer.Event())
    send("protobuf", ProtobufSerializer(First, registry), First(n=3))
    send("protobuf", events, event, damage=lambda data: data[:-2])

    send("json", JSONSerializer('{"title": "Item", "type": "object"}', registry), {"id": 2**53 + 1, "at": AT.isoformat()})
    assert producer.flush(60) == 0


def read(topic, count):
    consumer = Consumer({"bootstrap.servers": brokers, "group.id": "python", "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, partition, 0) for partition in range(3)])
    for message in consumer.consume(int(count), 60):
        print(json.dumps(AvroDeserializer(registry)(message.value(), SerializationContext(topic, "value")), default=str))
    consumer.close()


{"write": write, "read": read}[command](*arguments)
