"""The benchmark of MATCH_RECOGNIZE, which bench/sql_patterns.py runs."""
