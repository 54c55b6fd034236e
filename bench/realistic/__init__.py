"""The workloads of bench/real_data.py."""
