#!/usr/bin/env bash
set -euo pipefail

command -v npm >/dev/null || { echo "Node.js 26 with npm is missing"; exit 1; }
npm install --no-package-lock --no-audit --no-fund
export CHECKPOINT_DISABLE=1
# Downloads Prisma's own program for migrations, which is in no package.
timeout 120 npx prisma version || exit 75
npx prisma generate
