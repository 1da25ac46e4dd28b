"""backup-status-exporter, sentinel-backup-run and the restore drill."""
import gzip
import json
import time
from xml.sax.saxutils import escape

from echo_servers import WebServer, echo, masked_echo
from outputs import Case, mark, plain_mark
from rig import ROOT

WRAPPER = ROOT + "/packaging/sentinel-backup-run"
DAILY = {"schedule": {"every": "1d"}}


def dump_of(statements):
    return f"--\n-- PostgreSQL database dump\n--\n\n{statements}\n--\n-- PostgreSQL database dump complete\n--\n\n"


class Backups(Case):
    def backup_with(self, name, text):
        """Returns an entry of `backups` whose only file has this text."""
        folder = self.folder(name)
        (folder / "shop.sql.gz").write_bytes(gzip.compress(text.encode()))
        return {"name": name, **DAILY, "files": {"settle": "0s"}, "places": [{"name": "disk", "directory": str(folder)}]}

    def outputs_with(self, reports):
        return self.outputs() | {"report " + file.name: file.read_text() for file in reports.iterdir()}

    def test_the_output_of_a_failed_job(self):
        reports = self.folder("reports")
        job = f"set -x; echo {mark('output')}; false -u backup:{mark('trace')} || {{ echo {mark('error')} >&2; exit 37; }}"
        output = self.run_program(WRAPPER, "job", "--", "sh", "-c", job, SENTINEL_REPORTS=str(reports))
        for name in ("output", "trace", "error"):
            self.assertIn(mark(name), output)  # The job's own log keeps all of it.
        self.start("backup-status", {"reports": str(reports), "backups": [self.backup_with("job", dump_of(""))]})
        self.await_sample("backup_last_run_exit_code", 37)
        self.assert_hidden(self.outputs_with(reports))

    def test_the_report_of_an_older_wrapper(self):
        reports = self.folder("reports")
        report = {"started_at": time.time() - 2, "finished_at": time.time() - 1, "exit_code": 37, "message": mark("message")}
        (reports / "job.json").write_text(json.dumps(report))
        folder = self.backup_with("job", dump_of(""))["places"][0]["directory"]
        self.start("backup-status", BACKUP_NAME="job", BACKUP_DIRECTORY=folder, BACKUP_REPORTS=str(reports))
        self.await_sample("backup_last_run_exit_code", 37)
        self.assert_hidden(self.outputs())

    def test_files_with_rows_or_a_jobs_output(self):
        texts = {"error": f"pg_dump: error: invalid connection option {mark('error')}\n", "text": f"1\t{mark('text')}\n",
                 "cut": dump_of(f"COPY t FROM stdin;\n{mark('row')}\n")[:-45],
                 "mixed": dump_of(f"CREATE TABLE t (a text);\npg_dump: error: {mark('mixed')}\n")}
        self.start("backup-status", {"backups": [self.backup_with(name, text) for name, text in texts.items()]})
        self.await_shown("an error message", "not a dump", "incomplete")
        self.assert_hidden(self.outputs())

    def test_the_rows_of_a_dump_that_cannot_be_restored(self):
        reports = self.folder("reports")
        row = mark("row")
        dumps = {"type": f"CREATE TABLE public.t (a int);\nCOPY public.t (a) FROM stdin;\n{row}\n\\.\n",
                 "unique": f"CREATE TABLE public.t (a text);\nCOPY public.t (a) FROM stdin;\n{row}\n{row}\n\\.\n"
                           "ALTER TABLE ONLY public.t ADD CONSTRAINT t_key UNIQUE (a);\n",
                 "syntax": f"CREATE TABLE public.t (a text);\nINSERT INTO public.t VALUES (1 '{row}');\n"}
        for name, statements in dumps.items():
            folder = self.backup_with(name, dump_of(statements))["places"][0]["directory"]
            output = self.run_program(WRAPPER, name, "--", self.build + "/sentinelctl", "restore-drill", name, "--dumps", folder,
                                      SENTINEL_REPORTS=str(reports))
            self.assertEqual(json.loads((reports / f"{name}.json").read_text())["exit_code"], 1, output)
            self.assertIn("shop.sql.gz", output)
            self.assert_hidden({"the drill " + name: output})
        self.start("backup-status", {"reports": str(reports), "backups": [self.backup_with("shop", dump_of(""))],
                                     "drills": [{"name": name, "max_age": "1d"} for name in dumps]})
        for name in dumps:
            self.await_sample("backup_drill_success", 0, drill=name)
        self.assert_hidden(self.outputs_with(reports))

    def test_s3(self):
        def respond(request):
            bucket = request.path.split("?")[0].strip("/")
            if bucket == "redirect":
                return 302, "", ("Location", f"https://login.example/{plain_mark('path')}?code={plain_mark('code')}")
            secret = mark("secret") if bucket == "secret" else request.headers["x-amz-security-token"]
            message = escape(echo(bucket, secret))
            return 403, f"<Error><Code>AccessDenied</Code><Message>{message}</Message><Request>{request.headers}</Request></Error>"

        server = WebServer(self, respond)
        keys = {"access_key": plain_mark("access"), "secret_key": mark("secret"), "session_token": mark("token")}
        issued = json.dumps({"Version": 1, "AccessKeyId": "id", "SecretAccessKey": mark("key"), "SessionToken": mark("issued")})
        logins = {"secret": keys, "token": keys, "redirect": keys, "issued": {"credential_process": ["echo", issued]},
                  "failing": {"credential_process": ["sh", "-c", f"echo {mark('output')}; echo {mark('error')} >&2; exit 37"]}}
        places = [{"name": bucket, "s3": {"url": server.url, "bucket": bucket, **login}} for bucket, login in logins.items()]
        self.start("backup-status", {"backups": [{"name": "shop", **DAILY, "files": {"contents": "unread"}, "places": places}]})
        server.await_received(plain_mark("access"), mark("token"), mark("issued"))
        self.await_shown("end of secret", "end of token", "end of issued", "login.example", "status 37")
        self.assert_hidden(found := self.outputs())
        for label in ("secret", "token", "issued"):
            self.assertIn(masked_echo(label), found["the log"])

    def test_the_command_for_pgbackrest(self):
        scripts = {"trace": f"set -x; false {mark('trace')}", "output": f"echo {mark('output')}; exit 37",
                   "variable": 'echo "ERROR: [037]: $PGBACKREST_REPO1_CIPHER_PASS is wrong" >&2; exit 38'}
        backups = [{"name": name, **DAILY, "pgbackrest": {"stanza": name, "command": ["sh", "-c", script]}}
                   for name, script in scripts.items()]
        self.start("backup-status", {"backups": backups}, PGBACKREST_REPO1_CIPHER_PASS=mark("cipher"))
        self.await_shown("status 1", "status 37", "status 38")
        self.assert_hidden(self.outputs())
