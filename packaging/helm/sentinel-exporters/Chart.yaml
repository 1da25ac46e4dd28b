apiVersion: v2
name: sentinel-exporters
description: Prometheus exporters that measure failovers of PostgreSQL, Redis, DNS and web sites, and check backups.
type: application
version: 0.10.0
appVersion: 0.10.0
kubeVersion: ">=1.25.0-0"
