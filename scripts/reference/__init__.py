"""Reads settings, metrics and fields of resources from the sources, and writes them into the tables of the manual."""
