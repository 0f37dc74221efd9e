#!/usr/bin/env bash
set -euo pipefail

export DJANGO_SETTINGS_MODULE=settings PYTHONPATH=.
rm -rf shop/migrations
python -m django makemigrations shop
python -m django migrate
python -m django makemigrations --check shop
python main.py
# The test runner creates a database of its own and drops it.
python -m django test --noinput shop
