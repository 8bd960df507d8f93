"""The faiss side of bench/ml/neighbors.ts. Writes random vectors to a file, and prints their neighbors and the CPU time."""

import json
import sys
import time

import faiss
import numpy as np

path, count, size, k = sys.argv[1], *map(int, sys.argv[2:])
vectors = np.random.default_rng(0).standard_normal((2 * count, size), dtype=np.float32)
vectors.tofile(path)

start = time.process_time()
faiss.normalize_L2(vectors)
index = faiss.IndexFlatIP(size)
index.add(vectors[count:])
similarities, ids = index.search(vectors[:count], k)
seconds = time.process_time() - start
print(json.dumps({"seconds": seconds, "ids": ids.tolist(), "distances": (1 - similarities).tolist()}))
