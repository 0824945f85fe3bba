"""Replaces Python's clocks, threads, random numbers and standard streams with deterministic ones."""
