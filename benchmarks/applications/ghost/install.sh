#!/bin/sh
# Installs Ghost as its own installer does, from its tarball and with its lock file.
# npm cannot install it as a dependency, because some of its packages are files inside that tarball.
set -eu
VERSION=6.65.0
if [ "$(cat current/.installed 2>/dev/null)" = "$VERSION" ]; then exit; fi
rm -rf current
mkdir current
tar -xzf "$(npm pack --silent "ghost@$VERSION")" --strip-components 1 -C current
rm "ghost-$VERSION.tgz"
npm rebuild pnpm
cd current
pnpm install --prod --frozen-lockfile --ignore-scripts
echo "$VERSION" > .installed
