# Sourced by start.sh: decides whether a service of docker-compose.yml runs open or with tokens, and exports the settings.
# A container cannot tell its host from a neighbour, so it runs open only while every port is published on loopback.
secrets=${SECRETS_FOLDER:-/run/muster}

refuse() { echo "Muster does not start: $*" >&2; exit 1; }

is_configured() { grep -qsE "^[^#]*\b$1\b" "${MUSTER_CONFIG:-/dev/null}"; }
has_own_roles() { [ -n "${MUSTER_ACCESS_ROLES_FILE:-}" ] || is_configured rolesFile; }
has_own_token() { [ -n "${MUSTER_TOKEN:-}${MUSTER_ACCESS_TOKEN:-}${MUSTER_ACCESS_TOKEN_FILE:-}" ] || is_configured tokenFile; }

# Coordinators record how they last admitted members. Those of release 1.5 recorded nothing.
ran_open() {
  local folder=${MUSTER_NODE_DATA_DIR:-}/${MUSTER_NODE_ID:-}
  [ -e "$folder/raft.sqlite" ] && ! grep -qsx tokens "$folder/access"
}

exposed=''
for bind in ${BINDS:-}; do
  [[ ${bind#*=} =~ ^(127\.[0-9.]+|\[?::1\]?)$ ]] || exposed=$bind
done

rm -f "$secrets/token"
# Without BINDS the compose file is that of an older release, which says nothing about its ports.
if has_own_roles || [ -z "${BINDS:-}" ]; then
  :
elif [ -z "$exposed" ] && [ "${REQUIRE_TOKENS:-}" != true ]; then
  export MUSTER_ACCESS_OPEN=true
else
  if has_own_token; then
    refuse "${exposed:-REQUIRE_TOKENS} requires tokens at every service. This one sends a token of yours: give it your roles too, in MUSTER_ACCESS_ROLES_FILE."
  fi
  if [ "${REQUIRE_TOKENS:-}" != true ] && ran_open; then
    refuse "$exposed requires tokens, and this stack has run without them, so its members would be locked out. Give your services the MUSTER_TOKEN that \`docker compose run --rm secrets show\` prints, then set REQUIRE_TOKENS=true in .env. Or remove ${exposed%%=*}."
  fi
  [ -r "$secrets/access/roles" ] || refuse 'the tokens are not made yet: run `docker compose up -d secrets`'
  export MUSTER_ACCESS_ROLES_FILE=$secrets/access/roles MUSTER_ACCESS_TOKEN_FILE=$secrets/access/services-token
  ln -s access/operator-token "$secrets/token"
fi
