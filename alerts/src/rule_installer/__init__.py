"""Assembles the compiled rules, scrape jobs and routes into files, and fits them into the user's configuration."""
