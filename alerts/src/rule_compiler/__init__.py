"""The parts of a rule, and their translation into PromQL and YAML for the user's settings. It imports neither other package."""
