"""Tests that need no cluster: python3 -m unittest discover -s benchmarks"""
