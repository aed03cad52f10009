# Installs the programs that `npm run test:all` needs, and puts them on the PATH. `run` and `install-long` source this file.
# shellcheck shell=bash

NODE_MAJOR_MIN=20
JAVA_MAJOR_MIN=17
HELM_VERSION=4.2
INSTALL_SECONDS_MAX=720
# Debian keeps servers where only root looks for programs.
export PATH="$PATH:/usr/sbin:/sbin"

say() { printf '[ci] %s\n' "$*"; }
has() { command -v "$1" >/dev/null 2>&1; }
as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo -n "$@"; fi; }
node_major() { node --version 2>/dev/null | sed -E 's/^v([0-9]+).*/\1/' || true; }
# install_packages PACKAGE…: tried until the time for installing is over, because a mirror may be away and somebody else may hold the lock. Each
# try does all of it: an update that reached no mirror ends well all the same, and an installation that was cut off has to be gone on with first.
install_packages() {
  local left
  while left=$((INSTALL_SECONDS_MAX - SECONDS)); [ "$left" -gt 15 ]; do
    as_root env DEBIAN_FRONTEND=noninteractive timeout "$left" dpkg --configure -a >/dev/null || true
    as_root timeout "$((left < 120 ? left : 120))" apt-get -qq update || true
    left=$((INSTALL_SECONDS_MAX - SECONDS))
    as_root env DEBIAN_FRONTEND=noninteractive timeout "$((left < 1 ? 1 : left))" \
      apt-get -qq -o DPkg::Lock::Timeout=60 install -y --no-install-recommends "$@" >/dev/null && return
    say 'installing failed, once more' >&2
    sleep 5
  done
  return 1
}
# install_programs PACKAGE…: the servers come for their programs only, so the installation must not start them.
install_programs() {
  [ "$#" -gt 0 ] || return 0
  local policy=/usr/sbin/policy-rc.d ours= failed=
  say "apt-get update, installing $*"
  if [ ! -e "$policy" ]; then printf '#!/bin/sh\nexit 101\n' | as_root tee "$policy" >/dev/null; as_root chmod 755 "$policy"; ours=yes; fi
  install_packages "$@" || failed=yes
  if [ -n "$ours" ]; then as_root rm -f "$policy"; fi
  [ -z "$failed" ] || { say "these could not be installed: $*"; exit 1; }
}
install_helm() { rm -rf "$1"; timeout 90 micromamba create -q -y -p "$1" --override-channels -c conda-forge "kubernetes-helm=$HELM_VERSION" >/dev/null; }
java_major() { java -version 2>&1 | sed -nE 's/.*version "([0-9]+).*/\1/p' | head -1 || true; }

packages=()
if ! has node || [ "$(node_major)" -lt "$NODE_MAJOR_MIN" ]; then packages+=(nodejs npm); elif ! has npm; then packages+=(npm); fi
if ! has initdb && ! compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null; then packages+=(postgresql); fi
has redis-server || packages+=(redis-server)
has pgbouncer || [ -x /usr/sbin/pgbouncer ] || packages+=(pgbouncer)
has mvn || packages+=(maven)
if ! has java || [ "$(java_major)" -lt "$JAVA_MAJOR_MIN" ]; then packages+=(default-jre-headless); fi
has git || packages+=(git)
has curl || packages+=(curl)
# The test of silent name servers makes a network of its own.
has ip || packages+=(iproute2)
# Disks that fail are made by a small library that is compiled for the test.
has cc || packages+=(gcc libc6-dev)
has promtool || packages+=(prometheus)
has prometheus-alertmanager || packages+=(prometheus-alertmanager)
for server in haproxy nginx serf pgbouncer; do has "$server" || packages+=("$server"); done
for shell in zsh fish; do has "$shell" || packages+=("$shell"); done
if ! has chromium; then
  # Its package there only installs a snap, which needs a running snapd.
  if grep -q '^ID=ubuntu' /etc/os-release; then say 'Ubuntu has no package of Chromium: tests in a browser need `chromium` on the PATH'; else packages+=(chromium); fi
fi

install_programs "${packages[@]}"
# Debian has no package of Helm, so it comes from conda-forge.
if ! has helm; then
  helm_home="${XDG_CACHE_HOME:-$HOME/.cache}/muster/helm-$HELM_VERSION"
  if [ ! -x "$helm_home/bin/helm" ]; then
    has micromamba || { say 'the tests of the chart need `helm` on the PATH, or `micromamba` to install it'; exit 1; }
    say "installing Helm $HELM_VERSION"
    install_helm "$helm_home" || install_helm "$helm_home" || { say 'Helm could not be installed'; exit 1; }
  fi
  export PATH="$PATH:$helm_home/bin"
fi
[ "$(node_major)" -ge "$NODE_MAJOR_MIN" ] || { say "Node $NODE_MAJOR_MIN or later is needed, found $(node --version 2>/dev/null || echo none)"; exit 1; }
