"""The peers of vectors.ts, hnswlib and FAISS. It answers each JSON line with one."""

import json
import os
import sys
import time

import numpy

job = json.loads(sys.argv[1])
vectors = numpy.fromfile(job["vectorsPath"], "<f4").reshape(-1, job["dimension"])
if job["metric"] == "COSINE":
    # For unit vectors, both metrics give the same order.
    vectors /= numpy.linalg.norm(vectors, axis=1, keepdims=True)
documents, queries = vectors[: job["count"]], vectors[job["count"] :]
ids = numpy.arange(len(documents))
k, path = job["k"], job["indexPath"]
# A filter that passes less is best served by comparing all that it passes.
GRAPH_GROUPS_MAX = 2


class Hnswlib:
    def __init__(self):
        import hnswlib

        self.library = hnswlib
        self.graph = hnswlib.Index("l2", job["dimension"])
        self.graph.set_num_threads(1)

    def load(self):
        self.graph.load_index(path)

    def build(self):
        self.graph.init_index(len(ids), M=job["m"], ef_construction=job["efConstruction"])
        self.graph.add_items(documents)
        self.graph.save_index(path)

    def in_graph(self, ef, passed):
        """Its only filter is a call into Python for each candidate."""
        self.graph.set_ef(ef)
        accepts = None if passed is None else set(passed.tolist()).__contains__
        return lambda batch: self.graph.knn_query(batch, k, num_threads=1, filter=accepts)[0]

    def among(self, passed):
        """It cannot scan a part of an index, so each filter has an index of its own."""
        index = self.library.BFIndex("l2", job["dimension"])
        index.init_index(len(passed))
        index.add_items(documents[passed], passed)
        return lambda batch: index.knn_query(batch, k)[0]


class Faiss:
    def __init__(self):
        import faiss

        self.library = faiss
        faiss.omp_set_num_threads(1)

    def load(self):
        self.graph = self.library.read_index(path)

    def build(self):
        self.graph = self.library.IndexHNSWFlat(job["dimension"], job["m"])
        self.graph.hnsw.efConstruction = job["efConstruction"]
        self.graph.add(documents)
        self.library.write_index(self.graph, path)

    def in_graph(self, ef, passed):
        parameters = self.library.SearchParametersHNSW(efSearch=ef)
        if passed is not None:
            bits = numpy.packbits(numpy.isin(ids, passed), bitorder="little")
            parameters = self.library.SearchParametersHNSW(
                efSearch=ef, sel=self.library.IDSelectorBitmap(bits)
            )
        return lambda batch: self.graph.search(batch, k, params=parameters)[1]

    def among(self, passed):
        parameters = self.library.SearchParameters(sel=self.library.IDSelectorArray(passed))
        return lambda batch: self.graph.storage.search(batch, k, params=parameters)[1]


def search(ef, group_count):
    """The CPU microseconds per query, and the nearest IDs. Filters are made beforehand."""
    found = numpy.zeros((len(queries), k), int)
    seconds = 0
    for group in range(min(group_count, len(queries))):
        passed = None if group_count == 1 else ids[group::group_count].copy()
        is_wide = group_count <= GRAPH_GROUPS_MAX
        run = engine.in_graph(ef, passed) if is_wide else engine.among(passed)
        batch = queries[group::group_count].copy()
        start = time.process_time()
        found[group::group_count] = run(batch)
        seconds += time.process_time() - start
    return {"us": seconds / len(queries) * 1e6, "ids": found.tolist()}


engine = Hnswlib() if job["library"] == "hnswlib" else Faiss()
add_us = None
if os.path.exists(path):
    engine.load()
else:
    start = time.process_time()
    engine.build()
    add_us = (time.process_time() - start) / len(ids) * 1e6
print(json.dumps({"title": job["library"], "addUs": add_us}), flush=True)
for line in sys.stdin:
    request = json.loads(line)
    print(json.dumps(search(request["ef"], request["groupCount"])), flush=True)
