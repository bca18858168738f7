"""The hnswlib peer of vectors.ts. It answers each JSON line with one."""

import json
import os
import sys
import time

import hnswlib
import numpy

job = json.loads(sys.argv[1])
vectors = numpy.fromfile(job["vectorsPath"], "<f4").reshape(-1, job["dimension"])
documents, queries = vectors[: job["count"]], vectors[job["count"] :]
ids = numpy.arange(len(documents))
k, group_count = job["k"], job["groupCount"]


def timed(work, count):
    """The CPU microseconds per operation, and the result."""
    start = time.process_time()
    result = work()
    return (time.process_time() - start) / count * 1e6, result


def open_graph():
    """The graph and the time of an insertion, which is None for a saved graph."""
    index = hnswlib.Index("cosine", job["dimension"])
    index.set_num_threads(1)
    if os.path.exists(job["indexPath"]):
        index.load_index(job["indexPath"])
        return index, None
    index.init_index(len(documents), M=job["m"], ef_construction=job["efConstruction"])
    us, _ = timed(lambda: index.add_items(documents), len(documents))
    index.save_index(job["indexPath"])
    return index, us


def flat_index(group):
    index = hnswlib.BFIndex("cosine", job["dimension"])
    index.init_index(len(ids[group::group_count]))
    index.add_items(documents[group::group_count], ids[group::group_count])
    return index


graph, add_us = open_graph()
groups = [set(ids[group::group_count].tolist()) for group in range(group_count)]
flat_indexes = [flat_index(group) for group in range(group_count)]


def search(method, count):
    """The nearest IDs for the first queries. A query's group is its number's remainder."""
    if method == "graph":
        return graph.knn_query(queries[:count], k, num_threads=1)[0]
    found = []
    for number in range(count):
        query, group = queries[number], number % group_count
        if method == "callback":
            accepts = groups[group].__contains__
            found.extend(graph.knn_query(query, k, num_threads=1, filter=accepts)[0])
        else:
            found.extend(flat_indexes[group].knn_query(query, k)[0])
    return found


print(json.dumps({"addUs": add_us}), flush=True)
for line in sys.stdin:
    request = json.loads(line)
    graph.set_ef(request["ef"])
    us, found = timed(lambda: search(request["method"], request["count"]), request["count"])
    print(json.dumps({"us": us, "ids": [row.tolist() for row in found]}), flush=True)
