# One image for all services and the command line; which one a container runs is its command:
#   docker run muster apps/gateway/dist/main.js
#   docker run muster muster server
#   docker run muster muster --help
ARG NODE_IMAGE=node:24-bookworm-slim
# `npm run release` writes it here, in every package.json and in docker-compose.yml.
ARG VERSION=2.0.1-dev

FROM ${NODE_IMAGE} AS sources
WORKDIR /app
COPY . .
# The manifests alone, so that the installs below are done again only when one of them has changed.
RUN mkdir /manifests && find . \( -name package.json -o -name package-lock.json -o -name .npmrc \) -exec cp --parents -t /manifests {} +

FROM ${NODE_IMAGE} AS runtime-packages
WORKDIR /app
COPY --from=sources /manifests ./
# npm counts what any workspace depends on as needed in production, so the benchmarks would bring in the tools of the tests.
RUN rm -r benchmarks integration-tests libs/test-support \
 && npm pkg delete devDependencies --workspaces --include-workspace-root
# Optional packages hold the codecs for this machine; a compiler that comes with them is for development.
RUN --mount=type=cache,target=/root/.npm npm install --no-audit --no-fund --ignore-scripts --omit=dev \
    -w apps/coordinator -w apps/producer -w apps/consumer -w apps/gateway -w apps/cli \
 && rm -rf node_modules/typescript \
 && find node_modules -type f \( -name '*.d.ts' -o -name '*.d.mts' -o -name '*.d.cts' -o -name '*.map' -o -name '*.md' \) -delete

FROM ${NODE_IMAGE} AS build
WORKDIR /app
COPY --from=sources /manifests ./
RUN --mount=type=cache,target=/root/.npm npm install --no-audit --no-fund --ignore-scripts
COPY --from=sources /app ./
# Services and `muster` run from the bundle; each main.js only leads there. The libraries stay for programs that embed the agent.
RUN node node_modules/ts7/bin/tsc -b apps/coordinator apps/producer apps/consumer apps/gateway apps/cli \
 && node apps/dashboard/tools/build.mjs \
 && node tools/bundle/services.mjs /app/dist/services/image \
 && for app in cli coordinator producer consumer gateway; do mkdir -p /built/apps/$app/dist \
    && echo "import '../../cli/services/$(echo $app | sed s/^cli$/muster/).js';" > /built/apps/$app/dist/main.js; done \
 && mv dist/services/image /built/apps/cli/services \
 && install -D -m 644 /built/apps/cli/services/register.cjs /opt/muster/register.cjs \
 && find libs -path '*/dist/*' -type f ! -path '*/node_modules/*' ! -name '*.d.ts' ! -name '.tsbuildinfo' -exec cp --parents -t /built {} +

FROM ${NODE_IMAGE} AS launcher
RUN apt-get -qq update && apt-get -qq install -y --no-install-recommends gcc libc6-dev >/dev/null
COPY docker/node-launcher.c /
RUN gcc -static -Os -s -Wall -Werror -o /node /node-launcher.c

FROM ${NODE_IMAGE}
ARG VERSION
LABEL org.opencontainers.image.title="muster" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.description="Watches your services and Kafka consumers, and sends one message that names the cause when something fails or slows down" \
      org.opencontainers.image.licenses="Apache-2.0"
WORKDIR /app
ENV NODE_ENV=production NODE_OPTIONS="--disable-warning=TimeoutNegativeWarning" MUSTER_NODE_DATA_DIR=/var/lib/muster
# As under `npm start`. Otherwise glibc keeps tens of MiB that threads and large buffers have freed.
ENV MALLOC_ARENA_MAX=2 MALLOC_MMAP_THRESHOLD_=131072
# Where `muster server` listens unless it is told otherwise.
ENV MUSTER_CLI_SERVER_HOST=::
# Group 0 may write too, because OpenShift runs a container as an arbitrary user of that group.
RUN mkdir -p /var/lib/muster /run/muster/cluster /run/muster/gossip /run/muster/database /run/muster/redis /run/muster/accounts /run/muster/access /run/muster/metrics && chown -R node:0 /var/lib/muster /run/muster && chmod -R g=u /var/lib/muster /run/muster && ln -s /app/apps/cli/bin/muster.mjs /usr/local/bin/muster
# Comes first on the PATH. The program itself stays on the PATH too, so that its hints say `muster`.
RUN ln -s /app/docker/muster.sh /usr/local/sbin/muster
# So that commands find a server in the same container.
RUN ln -s /var/lib/muster .muster
COPY --from=runtime-packages /app ./
COPY --from=build /built ./
# The agent's preload, and a `node` that adds it to NODE_OPTIONS, for init containers and other images to copy.
COPY --from=build /opt/muster /opt/muster
COPY --from=launcher /node /opt/muster/node
COPY apps/cli/bin ./apps/cli/bin
COPY docker/access.sh docker/health-check.sh docker/muster.sh docker/secrets.mjs docker/start.sh ./docker/
# The user `node`, by number: Kubernetes cannot check `runAsNonRoot` for a name.
USER 1000
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=3s --start-period=300s --retries=3 CMD ["docker/health-check.sh"]
# The Node image's own: runs commands such as `muster`, and gives everything else to node.
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["muster", "--help"]
