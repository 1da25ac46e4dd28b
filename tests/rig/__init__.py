"""Real servers, exporters, Prometheus and independent clients for the test suites. README.md lists the modules."""
import os

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.realpath(__file__))))
