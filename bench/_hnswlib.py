"""Measures hnswlib for bench/search_vectors.ts, which passes the data and reads the JSON."""

import json
import sys
import time

import hnswlib
import numpy

job = json.loads(sys.argv[1])
vectors = numpy.fromfile(job["path"], "<f4").reshape(-1, job["dimension"])
documents, queries = vectors[: job["count"]], vectors[job["count"] :]
index = hnswlib.Index("cosine", job["dimension"])
index.init_index(len(documents), M=job["m"], ef_construction=job["efConstruction"])
index.set_num_threads(1)


def timed(work, count):
    start = time.process_time()
    result = work()
    return (time.process_time() - start) / count * 1e6, result


add_us, _ = timed(lambda: index.add_items(documents), len(documents))
searches = []
for search in job["searches"]:
    index.set_ef(search["ef"])
    # The filter is a call into Python for each candidate, and is slow.
    some = queries[: job["checked"]] if search["isFiltered"] else queries
    members = set(range(0, len(documents), job["filterStep"]))
    accepts = members.__contains__ if search["isFiltered"] else None
    us, (ids, _) = timed(lambda: index.knn_query(some, job["k"], filter=accepts), len(some))
    searches.append({"us": us, "ids": ids[: job["checked"]].tolist()})
print(json.dumps({"addUs": add_us, "searches": searches}))
