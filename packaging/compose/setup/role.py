"""The statements that create the exporters' role in PostgreSQL, or give it a new password."""
import base64
import hashlib
import hmac
import os
import stringprep
import unicodedata

ITERATIONS = 4096
# The limit allows for both hosts' exporters and a check, with the routes of two sites.
STATEMENTS = """\\set ON_ERROR_STOP on
SELECT 'CREATE ROLE sentinel_exporter' WHERE to_regrole('sentinel_exporter') IS NULL \\gexec
ALTER ROLE sentinel_exporter LOGIN CONNECTION LIMIT 40 PASSWORD '{verifier}';
GRANT pg_monitor TO sentinel_exporter;"""


def _normalised(password: str) -> bytes:
    """SASLprep (RFC 4013), which the server and libpq apply."""
    kept = (" " if stringprep.in_table_c12(letter) else letter for letter in password if not stringprep.in_table_b1(letter))
    return unicodedata.normalize("NFKC", "".join(kept)).encode(errors="surrogateescape")


def role_statements(password: str) -> str:
    """They have the password's SCRAM verifier (RFC 5802), because the server logs the text of a statement that fails."""
    salt = os.urandom(16)
    salted = hashlib.pbkdf2_hmac("sha256", _normalised(password), salt, ITERATIONS)
    stored_key = hashlib.sha256(hmac.digest(salted, b"Client Key", "sha256")).digest()
    server_key = hmac.digest(salted, b"Server Key", "sha256")
    encoded = [base64.b64encode(part).decode() for part in (salt, stored_key, server_key)]
    return STATEMENTS.format(verifier="SCRAM-SHA-256${}:{}${}:{}".format(ITERATIONS, *encoded))
