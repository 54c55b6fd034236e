"""Compares the counters of two runs."""


def without_sizes(value):
    """The memory that state occupies depends on epoch boundaries and threads; every other counter is exact."""
    if isinstance(value, dict):
        return {key: None if key.endswith("state_bytes") else without_sizes(each) for key, each in value.items()}
    return [without_sizes(each) for each in value] if isinstance(value, list) else value
