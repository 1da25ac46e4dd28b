"""The design's application: /health is always 200 and names its dependencies, /health/ready needs them, and /write/N inserts a row."""
import http.server
import json

import psycopg2
import redis.sentinel

DATABASE = "host=postgres-haproxy user=postgres password=owner-secret connect_timeout=2 tcp_user_timeout=3000"
sentinels = redis.sentinel.Sentinel([(f"redis-sentinel-{number}", 26379) for number in (1, 2, 3)], socket_timeout=1)
sessions = sentinels.master_for("mymaster", socket_timeout=1)
pool = []


def executes(statement):
    try:
        connection = pool.pop() if pool else psycopg2.connect(DATABASE)
        connection.autocommit = True
        connection.cursor().execute(statement)
        pool.append(connection)
        return True
    except psycopg2.Error:
        return False


def stores_session():
    try:
        return bool(sessions.set("session", 1))
    except redis.RedisError:
        return False


class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def do_GET(self):
        if self.path.startswith("/write/"):
            body = {}
            is_good = executes(f"insert into writes values ({int(self.path.removeprefix('/write/'))})")
        else:
            body = {"status": "healthy", "database": executes("select 1"), "redis": stores_session(), "ollama": True}
            is_good = self.path != "/health/ready" or all(body.values())
        text = json.dumps(body).encode()
        self.send_response(200 if is_good else 503)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)


http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()
