"""PostgreSQL as a peer of vectors.ts and text.ts. It answers each JSON line with one.

Queries are prepared and pipelined, vectors are binary, and the time is that of the backend.
"""

import json
import os
import shutil
import struct
import subprocess
import sys

import numpy
import psycopg
from psycopg.adapt import Dumper

job = json.loads(sys.argv[1])
data = os.path.join(job["directory"], "postgres")
# PostgreSQL refuses to run as root.
user = "nobody" if os.getuid() == 0 else None
PIPELINE = 50
SETTINGS = {
    "listen_addresses": "127.0.0.1",
    "port": job["port"],
    "unix_socket_directories": "",
    "shared_buffers": "1GB",
    "work_mem": "64MB",
    "maintenance_work_mem": "1GB",
    "max_parallel_workers_per_gather": 0,
    "max_parallel_maintenance_workers": 0,
    "jit": "off",
    "fsync": "off",
}


def run(program, *args):
    path = os.path.join(os.path.abspath(job["programs"]), program)
    subprocess.run([path, "-D", data, *args], user=user, cwd=data, check=True, stdout=subprocess.DEVNULL)


def cpu_us():
    with open(f"/proc/{connection.info.backend_pid}/schedstat") as file:
        return int(file.read().split()[0]) / 1000


def timed(statement, values):
    """The CPU microseconds per query, and the IDs that each has found."""
    start, ids = cpu_us(), []
    for at in range(0, len(values), PIPELINE):
        with connection.pipeline():
            cursors = [
                connection.execute(statement, {"q": value}, prepare=True)
                for value in values[at : at + PIPELINE]
            ]
        ids += [[row[0] for row in cursor] for cursor in cursors]
    return {"us": (cpu_us() - start) / len(values), "ids": ids}


class VectorDumper(Dumper):
    format = psycopg.pq.Format.BINARY

    def dump(self, vector):
        return struct.pack(">HH", len(vector), 0) + vector.astype(">f4").tobytes()


class Vectors:
    def __init__(self):
        self.vectors = numpy.fromfile(job["vectorsPath"], "<f4").reshape(-1, job["dimension"])
        connection.execute("CREATE EXTENSION IF NOT EXISTS vector")
        VectorDumper.oid = connection.execute("SELECT 'vector'::regtype::oid").fetchone()[0]
        connection.adapters.register_dumper(numpy.ndarray, VectorDumper)

    def build(self):
        connection.execute(f"CREATE TABLE documents (id int, v vector({job['dimension']}) STORAGE PLAIN)")
        with connection.cursor().copy("COPY documents FROM STDIN (FORMAT BINARY)") as copy:
            copy.set_types(["int4", VectorDumper.oid])
            for row in enumerate(self.vectors[: job["count"]]):
                copy.write_row(row)
        connection.execute(
            f"CREATE INDEX ON documents USING hnsw (v vector_{job['metric'].lower()}_ops)"
            f" WITH (m = {job['m']}, ef_construction = {job['efConstruction']})"
        )

    def search(self, request):
        connection.execute(f"SET hnsw.ef_search = {request['ef']}")
        operator = "<->" if job["metric"] == "L2" else "<=>"
        statement = f"SELECT id FROM documents ORDER BY v {operator} %(q)b LIMIT {job['k']}"
        return timed(statement, self.vectors[job["count"] :])


class Texts:
    FORMS = {"term": "{}", "and": "{} & {}", "or": "{} | {}", "phrase": "{} <-> {}"}

    def build(self):
        connection.execute(
            "CREATE TABLE documents (id text, body text,"
            " words tsvector GENERATED ALWAYS AS (to_tsvector('simple', body)) STORED)"
        )
        with connection.cursor().copy("COPY documents (id, body) FROM STDIN") as copy:
            with open(job["textsPath"]) as file:
                copy.write(file.read())
        connection.execute("CREATE INDEX ON documents USING gin (words)")

    def search(self, queries):
        return timed(
            "SELECT id FROM documents WHERE words @@ %(q)s::tsquery"
            " ORDER BY ts_rank(words, %(q)s::tsquery) DESC LIMIT 10",
            [self.FORMS[kind].format(*words) for kind, *words in map(str.split, queries)],
        )


if not os.path.exists(data):
    os.mkdir(data)
    if user:
        os.chmod(job["directory"], 0o755)
        shutil.chown(data, user)
    run("initdb", "--username=bench", "--auth=trust", "--no-sync", "--no-locale", "--encoding=UTF8")
options = " ".join(f"-c {name}={value}" for name, value in SETTINGS.items())
run("pg_ctl", "start", "-l", "server.log", "-o", options)
try:
    connection = psycopg.connect(
        host="127.0.0.1", port=job["port"], user="bench", dbname="postgres", autocommit=True
    )
    engine = Vectors() if "vectorsPath" in job else Texts()
    add_us = None
    if connection.execute("SELECT to_regclass('documents')").fetchone()[0] is None:
        start = cpu_us()
        with connection.transaction():
            engine.build()
        add_us = (cpu_us() - start) / job["count"]
        connection.execute("VACUUM ANALYZE documents")
    title = f"PostgreSQL {connection.info.server_version // 10000}"
    print(json.dumps({"title": title, "addUs": add_us}), flush=True)
    for line in sys.stdin:
        print(json.dumps(engine.search(json.loads(line))), flush=True)
finally:
    run("pg_ctl", "stop")
