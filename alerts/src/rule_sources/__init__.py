"""The rules of each exporter, and those that several share. They import only rule_compiler."""
