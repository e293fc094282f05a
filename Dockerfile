# docker build --build-arg BOXOFFICE_COMMIT=$(git rev-parse HEAD) -t boxoffice .
# The release workflow replaces the stage `binary` with the result of scripts/release --pgo, which is faster.
FROM rust:1.100-slim-bookworm AS build
WORKDIR /src
COPY . .
ARG BOXOFFICE_COMMIT
RUN --mount=type=cache,target=/usr/local/cargo/registry --mount=type=cache,target=/src/target \
    cargo build --release --locked --no-default-features --features otel && cp target/release/boxoffice /boxoffice

FROM scratch AS binary
COPY --from=build /boxoffice /boxoffice

FROM debian:bookworm-slim
# Root certificates are for the payment provider, the mail server and webhooks. curl is for the health check.
# hadolint ignore=DL3008
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates curl && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 10001 --user-group --no-create-home --home-dir /var/lib/boxoffice --shell /usr/sbin/nologin boxoffice \
    && mkdir -p /usr/share/doc/boxoffice && install -d -o 10001 -g 10001 -m 700 /var/lib/boxoffice /mnt/backups
COPY --from=binary --chmod=755 /boxoffice /usr/local/bin/boxoffice
COPY --chmod=644 LICENSE NOTICES.txt /usr/share/doc/boxoffice/
USER 10001:10001
ENV BOXOFFICE_CONFIG=/etc/boxoffice/node.toml
ENV BOXOFFICE_PROBES=0.0.0.0:7490
VOLUME /var/lib/boxoffice
# Clients, probes and metrics, other nodes.
EXPOSE 7480 7490 7580
# Not /readyz: without a quorum no node is ready, and restarting them would end the reads too.
HEALTHCHECK --interval=10s --timeout=3s --start-period=5m CMD ["curl", "-fsS", "http://127.0.0.1:7490/healthz"]
ENTRYPOINT ["boxoffice"]
CMD ["serve"]
